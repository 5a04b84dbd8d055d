package io.quorate.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Server-sent events, in pieces of all sizes. */
class EventReaderTest {
  private static final String STREAM =
      """
      id: 1
      event: change
      data: {"k":
      data: "grün"}

      : a comment

      event: progress\r
      data:x\r
      \r
      data:\s

      id: 2

      data: y

      """;

  @Test
  void piecesOfAnySizeGiveTheSameEvents() {
    byte[] bytes = STREAM.getBytes(UTF_8);
    for (int size = 1; size <= bytes.length; size++) {
      EventReader reader = new EventReader();
      List<String> events = new ArrayList<>();
      for (int from = 0; from < bytes.length; from += size) {
        ByteBuffer piece = ByteBuffer.wrap(bytes, from, Math.min(size, bytes.length - from));
        reader
            .read(List.of(piece))
            .forEach(event ->
                events.add(
                    event.id() + " " + event.name() + " " + new String(event.data(), UTF_8)));
      }
      assertThat(events)
          .as("in pieces of %d bytes", size)
          .containsExactly("1 change {\"k\":\n\"grün\"}", "1 progress x", "2 message y");
    }
  }
}
