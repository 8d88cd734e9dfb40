package io.whence.service.call;

import io.whence.commit.GroupOffsets;
import io.whence.source.SourceCatalog;
import java.util.List;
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

  OpenSources only(String source) {
    GroupOffsets groups = groupOffsets.get(source);
    return new OpenSources(
        new SourceCatalog(List.of(catalog.source(source))),
        groups == null ? Map.of() : Map.of(source, groups));
  }
}
