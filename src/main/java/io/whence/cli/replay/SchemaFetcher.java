package io.whence.cli.replay;

import io.grpc.Status;
import io.whence.cli.export.DecodeOptions;
import io.whence.cli.options.Client;
import io.whence.cli.options.ServerOptions;
import io.whence.cli.output.CallFailedException;
import io.whence.cli.output.Failure;
import io.whence.cli.replay.ExportedData.InvalidException;
import io.whence.v1.GetSchemaRequest;
import io.whence.v1.GetSchemaResponse;
import org.jspecify.annotations.Nullable;

/**
 * Fetches schemas from the registry of a replay's destination. It connects on first use, so a file
 * without schema IDs does not depend on the registry settings. Not thread-safe.
 */
final class SchemaFetcher implements AutoCloseable {
  private final ServerOptions server;
  private final DecodeOptions decoding;
  private final String destinationTopic;
  private @Nullable Client client;

  SchemaFetcher(ServerOptions server, DecodeOptions decoding, String destinationTopic) {
    this.server = server;
    this.decoding = decoding;
    this.destinationTopic = destinationTopic;
  }

  GetSchemaResponse fetch(GetSchemaRequest request) {
    if (client == null) {
      client = decoding.connect(server, true);
    }
    try {
      return client.schema(
          request.toBuilder().setSource(server.source()).setTopic(destinationTopic).build());
    } catch (CallFailedException e) {
      Failure failure = Failure.of(e);
      if (failure.reason().equals("UNSUPPORTED") && client.localChannel().isPresent()) {
        throw new InvalidException(
            "encoding the record needs a registry; add --schema-registry URL");
      } else if (failure.reason().matches("UNSUPPORTED|INVALID_ARGUMENT")) {
        throw new InvalidException(failure.message());
      } else if (e.failure().getStatus().getCode() == Status.Code.UNIMPLEMENTED) {
        throw new InvalidException(
            "the server is too old to supply schemas; upgrade it, or use --bootstrap-server instead");
      }
      throw e;
    }
  }

  @Override
  public void close() {
    if (client != null) {
      client.close();
    }
  }
}
