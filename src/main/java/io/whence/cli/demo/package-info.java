/**
 * A guided demo that runs against a temporary server.
 *
 * <p>Entry point: {@link io.whence.cli.demo.DemoCommand}.
 */
@NullMarked
package io.whence.cli.demo;

import org.jspecify.annotations.NullMarked;
