package io.quorate.proto.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.vertx.core.MultiMap;
import org.junit.jupiter.api.Test;

final class GrpcTrailersTest {
  private final MultiMap headers = MultiMap.caseInsensitiveMultiMap();
  private final MultiMap trailers = MultiMap.caseInsensitiveMultiMap();
  private final GrpcTrailers received = new GrpcTrailers(headers, trailers);

  @Test
  void anErrorMayBeInTheHeaders() {
    GrpcTrailers.put(headers, QuorateException.invalid("a+b %", "unused"));
    headers.set("grpc-message", "1+1%20is%202");

    QuorateException error = received.error(ErrorCode.INTERNAL);

    assertThat(error.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    assertThat(error.detail()).isEqualTo("1+1 is 2");
    assertThat(error.field()).contains("a+b %");
  }

  @Test
  void aCodeOfANewerVersionIsStillQuorates() {
    assertThat(received.hasCode()).isFalse();
    trailers.set("quorate-code", "not_invented_yet");

    QuorateException error = received.error(ErrorCode.OUTCOME_UNKNOWN);

    assertThat(received.hasCode()).isTrue();
    assertThat(error.code()).isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
    assertThat(error.detail()).isEqualTo(ErrorCode.OUTCOME_UNKNOWN.title());
    assertThat(error.field()).isEmpty();
  }
}
