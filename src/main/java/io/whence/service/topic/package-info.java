/**
 * Topic operations: create, delete, describe, append, read and trim.
 *
 * <p>Entry point: {@link io.whence.service.topic.TopicHandlers}.
 */
@NullMarked
package io.whence.service.topic;

import org.jspecify.annotations.NullMarked;
