package io.whence.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import org.junit.jupiter.api.Test;

class ProtoWarmUpTest {
  @Test
  void warmUp_loadsProtobufDescriptorsOfAllServices() {
    String[] services =
        new File("proto/whence/v1").list((directory, name) -> name.endsWith("_service.proto"));
    assertThat(ProtoWarmUp.run())
        .map(file -> file.getName().replace("whence/v1/", ""))
        .containsOnly(services);
  }
}
