/**
 * The interface to a named set of topics, and the rules for reading it consistently.
 *
 * <p>Entry point: {@link io.whence.source.LogSource}.
 */
@NullMarked
package io.whence.source;

import org.jspecify.annotations.NullMarked;
