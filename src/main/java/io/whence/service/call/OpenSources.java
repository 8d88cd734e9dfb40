package io.whence.service.call;

import io.whence.commit.GroupOffsets;
import io.whence.source.SourceCatalog;
import java.util.Map;

/**
 * The server's open sources. Thread safety: immutable.
 *
 * @param groupOffsets by source name, for sources that store group offsets
 */
public record OpenSources(SourceCatalog catalog, Map<String, GroupOffsets> groupOffsets) {
  public OpenSources {
    groupOffsets = Map.copyOf(groupOffsets);
  }
}
