/**
 * Converts bytes to text: files in the encodings that editors and shells produce, and binary
 * headers. Uses only the JDK.
 *
 * <p>Entry point: {@link io.whence.text.TextInput}.
 */
@NullMarked
package io.whence.text;

import org.jspecify.annotations.NullMarked;
