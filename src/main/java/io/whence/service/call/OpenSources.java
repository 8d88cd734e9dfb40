package io.whence.service.call;

import io.whence.commit.GroupOffsets;
import io.whence.decode.RecordDecoder;
import io.whence.source.SourceCatalog;
import java.util.List;
import java.util.Map;

/**
 * The server's open sources. Immutable.
 *
 * @param groupOffsets by source name, for sources that store group offsets
 * @param decoders by source name, for sources that have a Schema Registry
 */
public record OpenSources(
    SourceCatalog catalog,
    Map<String, GroupOffsets> groupOffsets,
    Map<String, RecordDecoder> decoders) {
  public OpenSources {
    groupOffsets = Map.copyOf(groupOffsets);
    decoders = Map.copyOf(decoders);
  }

  public OpenSources(SourceCatalog catalog, Map<String, GroupOffsets> groupOffsets) {
    this(catalog, groupOffsets, Map.of());
  }

  OpenSources only(String source) {
    GroupOffsets groups = groupOffsets.get(source);
    return new OpenSources(
        new SourceCatalog(List.of(catalog.source(source))),
        groups == null ? Map.of() : Map.of(source, groups));
  }
}
