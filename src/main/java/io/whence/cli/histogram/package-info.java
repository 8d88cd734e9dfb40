/**
 * The histogram command and its chart.
 *
 * <p>Entry point: {@link io.whence.cli.histogram.HistogramCommand}.
 */
@NullMarked
package io.whence.cli.histogram;

import org.jspecify.annotations.NullMarked;
