package io.quorate.proto.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Users can generate their stubs from the jar. */
final class PublicProtosTest {
  @ParameterizedTest
  @ValueSource(strings = {"kv", "watch", "lock"})
  void isOnTheClassPathWithAGoPackage(String name) throws IOException {
    try (InputStream proto =
        PublicMethods.class.getResourceAsStream("/quorate/v1/" + name + ".proto")) {
      assertThat(proto)
          .asString(StandardCharsets.UTF_8)
          .contains("option go_package = \"quorate/v1;quoratev1\";");
    }
  }
}
