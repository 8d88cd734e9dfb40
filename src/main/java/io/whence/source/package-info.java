/**
 * The interface to a named set of topics, and waiting for its brokers.
 *
 * <p>Entry point: {@link io.whence.source.LogSource}.
 */
@NullMarked
package io.whence.source;

import org.jspecify.annotations.NullMarked;
