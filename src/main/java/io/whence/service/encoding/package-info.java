/**
 * Writes large protobuf responses without building a message per partition.
 *
 * <p>Entry point: {@link io.whence.service.encoding.MessageBytes}.
 */
@NullMarked
package io.whence.service.encoding;

import org.jspecify.annotations.NullMarked;
