/**
 * Reads and writes offset files, including those of Kafka's tools and spreadsheets.
 *
 * <p>Entry point: {@link io.whence.cli.csv.OffsetsCsv}.
 */
@NullMarked
package io.whence.cli.csv;

import org.jspecify.annotations.NullMarked;
