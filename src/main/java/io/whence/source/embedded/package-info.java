/**
 * The source whose topics this server stores itself.
 *
 * <p>Entry point: {@link io.whence.source.embedded.EmbeddedSource}.
 */
@NullMarked
package io.whence.source.embedded;

import org.jspecify.annotations.NullMarked;
