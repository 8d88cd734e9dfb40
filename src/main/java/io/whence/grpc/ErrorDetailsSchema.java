package io.whence.grpc;

import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.rpc.ErrorDetailsProto;
import io.grpc.protobuf.ProtoFileDescriptorSupplier;
import java.util.stream.Stream;

/**
 * A service's proto file with an added import of gRPC's error details. Reflection serves only
 * imported files, and grpcurl needs this one to print an error's reason. An import in the protos
 * themselves would add a dependency to every client's build.
 */
record ErrorDetailsSchema(FileDescriptor file) implements ProtoFileDescriptorSupplier {
  @Override
  public FileDescriptor getFileDescriptor() {
    FileDescriptor details = ErrorDetailsProto.getDescriptor();
    try {
      return FileDescriptor.buildFrom(
          file.toProto().toBuilder().addDependency(details.getName()).build(),
          Stream.concat(file.getDependencies().stream(), Stream.of(details))
              .toArray(FileDescriptor[]::new));
    } catch (DescriptorValidationException e) {
      throw new IllegalStateException("cannot add the error details to " + file.getName(), e);
    }
  }
}
