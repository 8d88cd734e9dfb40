/**
 * The interface of a source, which is a named set of topics, and the non-blocking wait for broker
 * responses.
 *
 * <p>Entry point: {@link io.whence.source.LogSource}.
 */
@NullMarked
package io.whence.source;

import org.jspecify.annotations.NullMarked;
