package io.whence.bench.lookup;

import io.whence.bench.report.Section;

/** One section of the lookup benchmark. */
interface Measurement {
  /** Returns the name that selects it with {@code --only}. */
  String name();

  Section measure(Settings settings) throws Exception;
}
