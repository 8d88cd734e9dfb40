package io.whence.service.call;

import io.whence.commit.GroupOffsets;
import io.whence.decode.RecordDecoder;
import io.whence.source.SourceCatalog;
import java.util.List;
import java.util.Map;

/**
 * The data sources, such as Kafka clusters, that the server has opened. Immutable.
 *
 * @param groupOffsets the consumer group offsets of each source that stores them, keyed by source
 *     name
 * @param decoders the record decoder of each source that has a Schema Registry, keyed by source
 *     name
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

  OpenSources restrictedTo(String source) {
    GroupOffsets groups = groupOffsets.get(source);
    return new OpenSources(
        new SourceCatalog(List.of(catalog.source(source))),
        groups == null ? Map.of() : Map.of(source, groups));
  }
}
