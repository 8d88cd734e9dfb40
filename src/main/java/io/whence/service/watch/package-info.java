/**
 * Watches that report when partitions reach a timestamp.
 *
 * <p>Entry point: {@link io.whence.service.watch.Watches}.
 */
@NullMarked
package io.whence.service.watch;

import org.jspecify.annotations.NullMarked;
