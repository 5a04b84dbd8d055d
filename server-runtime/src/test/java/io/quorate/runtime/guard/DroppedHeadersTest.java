package io.quorate.runtime.guard;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2Stream;
import org.junit.jupiter.api.Test;

final class DroppedHeadersTest {
  private final NullPointerException failure = new NullPointerException();

  @Test
  void aFailureOfOtherCodeIsPassedOn() {
    assertThatThrownBy(this::closeStream).isSameAs(failure);
  }

  @Test
  void aFailureWhoseStackTraceIsOmittedIsDropped() {
    failure.setStackTrace(new StackTraceElement[0]);

    assertThatCode(this::closeStream).doesNotThrowAnyException();
  }

  private void closeStream() {
    Http2ConnectionAdapter failing =
        new Http2ConnectionAdapter() {
          @Override
          public void onStreamClosed(Http2Stream stream) {
            throw failure;
          }
        };
    new DroppedHeaders(failing).onStreamClosed(new DefaultHttp2Connection(true).connectionStream());
  }
}
