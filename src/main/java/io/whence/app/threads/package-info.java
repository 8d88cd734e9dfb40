/**
 * Worker pools, event loops and periodic threads.
 *
 * <p>Entry point: {@link io.whence.app.threads.Workers}.
 */
@NullMarked
package io.whence.app.threads;

import org.jspecify.annotations.NullMarked;
