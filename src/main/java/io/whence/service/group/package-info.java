/**
 * Consumer group operations: commit, fetch, list, delete, lag and reset.
 *
 * <p>Entry point: {@link io.whence.service.group.CommitHandler}.
 */
@NullMarked
package io.whence.service.group;

import org.jspecify.annotations.NullMarked;
