package io.whence.app.server;

import grpc.health.v1.HealthOuterClass.HealthCheckResponse.ServingStatus;
import io.quarkus.grpc.runtime.health.GrpcHealthStorage;
import io.whence.v1.ClusterServiceGrpc;
import io.whence.v1.ExportServiceGrpc;
import io.whence.v1.GroupOffsetsServiceGrpc;
import io.whence.v1.HistogramServiceGrpc;
import io.whence.v1.LogServiceGrpc;
import io.whence.v1.ResolverServiceGrpc;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.TreeSet;

/** Sets the grpc.health.v1 status of the server and all its services. Thread-safe. */
@Singleton
class GrpcHealthStatus {
  private static final List<String> SERVICE_NAMES =
      List.of(
          GrpcHealthStorage.DEFAULT_SERVICE_NAME,
          ResolverServiceGrpc.SERVICE_NAME,
          ClusterServiceGrpc.SERVICE_NAME,
          HistogramServiceGrpc.SERVICE_NAME,
          LogServiceGrpc.SERVICE_NAME,
          ExportServiceGrpc.SERVICE_NAME,
          GroupOffsetsServiceGrpc.SERVICE_NAME);

  private final GrpcHealthStorage storage;

  GrpcHealthStatus(GrpcHealthStorage storage) {
    this.storage = storage;
  }

  void setServing(boolean serving) {
    TreeSet<String> names = new TreeSet<>(SERVICE_NAMES);
    names.addAll(storage.getStatuses().keySet());
    for (String name : names) {
      storage.setStatus(name, serving ? ServingStatus.SERVING : ServingStatus.NOT_SERVING);
    }
  }
}
