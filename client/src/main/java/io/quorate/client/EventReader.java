package io.quorate.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.proto.error.ErrorCode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Incremental parser of server-sent events. Not thread-safe. */
final class EventReader {
  /** Far larger than the changes of any transaction. */
  private static final int MAX_EVENT_BYTES = 64 << 20;

  private final ByteSink line = new ByteSink(1 << 10);
  private final StringBuilder data = new StringBuilder();
  private String name = "message";
  private String lastId = "";

  /**
   * An event.
   *
   * @param id the last event id received, with this event or an earlier one
   */
  record Event(String id, String name, byte[] data) {}

  /** Parses a chunk, and returns the events that it completes. */
  List<Event> read(List<ByteBuffer> piece) {
    List<Event> events = new ArrayList<>();
    for (ByteBuffer buffer : piece) {
      byte[] bytes = new byte[buffer.remaining()];
      buffer.get(bytes);
      int start = 0;
      for (int i = 0; i < bytes.length; i++) {
        if (bytes[i] == '\n') {
          line.write(bytes, start, i - start);
          start = i + 1;
          String ended = line.toString(UTF_8);
          line.clear();
          take(ended.endsWith("\r") ? ended.substring(0, ended.length() - 1) : ended, events);
        }
      }
      line.write(bytes, start, bytes.length - start);
      if (line.size() + data.length() > MAX_EVENT_BYTES) {
        throw ErrorCode.INTERNAL.error(
            "the server sent a watch event of more than " + MAX_EVENT_BYTES + " bytes");
      }
    }
    return events;
  }

  private void take(String text, List<Event> events) {
    if (text.isEmpty()) {
      if (!data.isEmpty()) {
        events.add(new Event(lastId, name, data.toString().getBytes(UTF_8)));
      }
      data.setLength(0);
      name = "message";
    } else if (text.startsWith("data:")) {
      data.append(data.isEmpty() ? "" : "\n");
      data.append(text, text.startsWith("data: ") ? 6 : 5, text.length());
    } else if (text.startsWith("id:")) {
      lastId = text.substring(3).strip();
    } else if (text.startsWith("event:")) {
      name = text.substring(6).strip();
    }
  }
}
