package io.quorate.cli.bulk;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.cli.Shell;
import io.quorate.cli.diff.UndoState;
import io.quorate.client.QuorateClient;
import io.quorate.client.ScanRequest;
import io.quorate.proto.error.QuorateException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Records what a revert of an import needs: the position before its first write, and its keys'
 * common prefix. Thread-safe.
 */
final class ImportUndo implements WindowWriter.Sender {
  private final WindowWriter.Sender next;
  private final QuorateClient client;

  /** Null until the first request. */
  private volatile byte @Nullable [] common;

  private volatile @Nullable String position;
  private volatile @Nullable String obstacle;

  ImportUndo(WindowWriter.Sender next, QuorateClient client) {
    this.next = next;
    this.client = client;
  }

  @Override
  public void send(ImportRequest request, String idempotencyKey, BatchSender.Rejections rejections)
      throws InterruptedException {
    include(request.records());
    next.send(request, idempotencyKey, rejections);
  }

  private synchronized void include(List<NumberedRecord> records) {
    boolean isFirst = common == null;
    byte[] prefix = Objects.requireNonNullElse(common, records.get(0).key());
    for (NumberedRecord record : records) {
      int length = Arrays.mismatch(prefix, record.key());
      if (length >= 0 && length < prefix.length) {
        prefix = Arrays.copyOf(prefix, length);
      }
    }
    common = prefix;
    if (isFirst) {
      try {
        // A scan within one {tag} may have the revision of only one group.
        byte[] untagged = printable(prefix).split("\\{", 2)[0].getBytes(UTF_8);
        position =
            client.kv().page(ScanRequest.prefix(untagged).withKeysOnly(true), 1, null).position();
      } catch (QuorateException e) {
        obstacle = e.detail();
      }
    }
  }

  /** The longest start of a prefix that a command line can have. */
  private static String printable(byte[] prefix) {
    return new String(prefix, UTF_8).split("[\\p{Cc}\\x{fffd}]", 2)[0];
  }

  /** Prints the undo command, if a request was sent. It does not wait for requests in flight. */
  void show(Shell shell, String connectionArguments) {
    byte[] prefix = common;
    if (obstacle != null) {
      shell.say("note: there is no undo command, because the keys could not be read: " + obstacle);
    } else if (prefix != null && position != null) {
      String text = printable(prefix);
      shell.say(
          "To undo this, and all later changes of %s: quorate kv revert --prefix %s --before %s%s"
              .formatted(
                  text.isEmpty() ? "any key" : "the prefix",
                  Shell.quoted(text),
                  UndoState.ofPrefix(shell, client, text, position),
                  connectionArguments));
    }
  }
}
