/** Writes benchmark tables and goals as Markdown, as JSON and into the documentation. */
@NullMarked
package io.whence.bench.report;

import org.jspecify.annotations.NullMarked;
