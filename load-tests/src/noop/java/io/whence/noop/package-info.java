/**
 * No-op methods that measure this server's fixed cost per RPC. Only the Maven profile {@code noop}
 * packages them; they are not part of Whence.
 */
@NullMarked
package io.whence.noop;

import org.jspecify.annotations.NullMarked;
