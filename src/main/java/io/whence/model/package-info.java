/**
 * Values and errors shared by all layers.
 *
 * <p>Entry point: {@link io.whence.model.Position}.
 */
@NullMarked
package io.whence.model;

import org.jspecify.annotations.NullMarked;
