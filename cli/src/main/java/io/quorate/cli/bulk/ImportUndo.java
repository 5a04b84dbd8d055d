package io.quorate.cli.bulk;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.cli.SelectorOptions;
import io.quorate.cli.Shell;
import io.quorate.cli.diff.UndoState;
import io.quorate.client.QuorateClient;
import io.quorate.client.ScanRequest;
import io.quorate.model.kv.KeySelector;
import io.quorate.proto.error.QuorateException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Records what a revert of an import needs: the position before its first write, and a few prefixes
 * that cover its keys. Thread-safe.
 */
final class ImportUndo implements WindowWriter.Sender {
  /** The number of prefixes above which the closest ones are merged, if they share a byte. */
  private static final int USUAL_PREFIXES = 8;

  private final WindowWriter.Sender next;
  private final QuorateClient client;

  /** Each character is a byte, and no prefix covers another. */
  private final NavigableSet<String> prefixes = new TreeSet<>();

  /** A copy of the prefixes that can be read without the lock. */
  private volatile List<String> published = List.of();

  private volatile @Nullable String position;
  private volatile @Nullable String obstacle;

  ImportUndo(WindowWriter.Sender next, QuorateClient client) {
    this.next = next;
    this.client = client;
  }

  @Override
  public void send(ImportRequest request, String idempotencyKey, BatchSender.Rejections rejections)
      throws InterruptedException {
    request.records().forEach(record -> include(record.key()));
    next.send(request, idempotencyKey, rejections);
  }

  /** Adds a key that is about to be written. An empty key is invalid, so it changes nothing. */
  synchronized void include(byte[] key) {
    String text = new String(key, ISO_8859_1);
    String floor = prefixes.floor(text);
    if (key.length == 0 || (floor != null && text.startsWith(floor))) {
      return;
    }
    if (prefixes.isEmpty()) {
      try {
        // A scan within one {tag} may have the revision of only one group.
        byte[] untagged = printable(key).split("\\{", 2)[0].getBytes(UTF_8);
        position =
            client.kv().page(ScanRequest.prefix(untagged).withKeysOnly(true), 1, null).position();
      } catch (QuorateException e) {
        obstacle = e.detail();
      }
    }
    add(text);
    if (prefixes.size() > USUAL_PREFIXES) {
      mergeClosest();
    }
    published = List.copyOf(prefixes);
  }

  private void add(String prefix) {
    prefixes.removeIf(covered -> covered.startsWith(prefix));
    prefixes.add(prefix);
  }

  private void mergeClosest() {
    String longest = "";
    String previous = "";
    for (String prefix : prefixes) {
      int shared = Arrays.mismatch(previous.toCharArray(), prefix.toCharArray());
      longest = shared > longest.length() ? prefix.substring(0, shared) : longest;
      previous = prefix;
    }
    if (!longest.isEmpty()) {
      add(longest);
    }
  }

  /** The longest start of a prefix that a command line can have. */
  private static String printable(byte[] prefix) {
    return new String(prefix, UTF_8).split("[\\p{Cc}\\x{fffd}]", 2)[0];
  }

  /** The prefixes within the limits of a revert; the empty one if there are too many. */
  private static List<byte[]> limited(List<String> prefixes) {
    if (prefixes.size() > KeySelector.MAX_SELECTORS) {
      return List.of(new byte[0]);
    }
    int most = KeySelector.MAX_BYTES / prefixes.size();
    return prefixes.stream()
        .map(prefix -> Arrays.copyOf(prefix.getBytes(ISO_8859_1), Math.min(prefix.length(), most)))
        .toList();
  }

  /** Prints the undo command, if a request was sent. It does not wait for requests in flight. */
  void show(Shell shell, String connectionArguments) {
    List<String> known = published;
    if (obstacle != null) {
      shell.say("note: there is no undo command, because the keys could not be read: " + obstacle);
    } else if (!known.isEmpty() && position != null) {
      List<byte[]> keys = limited(known);
      boolean isHex = keys.stream().anyMatch(key -> key.length > 0 && printable(key).isEmpty());
      List<String> texts =
          keys.stream()
              .map(key -> isHex ? HexFormat.of().formatHex(key) : printable(key))
              .distinct()
              .toList();
      List<byte[]> named = isHex ? keys : texts.stream().map(text -> text.getBytes(UTF_8)).toList();
      shell.say(
          "To undo this, and all later changes of %s: quorate kv revert %s%s --before %s%s"
              .formatted(
                  texts.contains("")
                      ? "any key"
                      : texts.size() == 1 ? "the prefix" : "the prefixes",
                  isHex ? "--hex-key " : "",
                  SelectorOptions.of(texts).arguments(),
                  UndoState.ofPrefixes(shell, client, named, position),
                  connectionArguments));
    }
  }
}
