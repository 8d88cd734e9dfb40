/**
 * Server settings and their validation at startup.
 *
 * <p>Entry point: {@link io.whence.app.config.WhenceConfig}.
 */
@NullMarked
package io.whence.app.config;

import org.jspecify.annotations.NullMarked;
