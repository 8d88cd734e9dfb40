/** The histogram command and its chart. Start with {@link HistogramCommand}. */
@NullMarked
package io.whence.cli.histogram;

import org.jspecify.annotations.NullMarked;
