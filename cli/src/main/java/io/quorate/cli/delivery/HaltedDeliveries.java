package io.quorate.cli.delivery;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.cli.CliException;
import io.quorate.cli.ExpectedError;
import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.ScanRequest;
import io.quorate.client.admin.GrantInfo;
import io.quorate.client.admin.KeyGrant;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The halted deliveries of the caller's tenant. It lists a prefix only if the caller may read both
 * the prefix and its delivery keys.
 *
 * @param warning why the list can be incomplete
 */
public record HaltedDeliveries(List<Halt> items, @Nullable String warning) {
  private static final int MAX_KEYS = 5_000;
  private static final long MAX_BYTES = 16 << 20;
  private static final int MAX_PREFIXES = 20;

  /** A group without a quorum must not hold up the rest of a status for long. */
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private static final Pattern KEY = Pattern.compile("(?s)deliveries/\\{([^}]+)}/(.*)");
  private static final GrantInfo ALL =
      GrantInfo.ofPrefix(true, false, DeliveryKeys.ROOT.getBytes(UTF_8));

  /** The first failure of a prefix's current values. */
  public record Halt(String prefix, String instance, String reason) {}

  /** Any writer can store large values among these keys, which must not fill the heap. */
  private static final class BoundedRows {
    final List<KeyValue> list = new ArrayList<>();
    long bytes;

    boolean isFull() {
      return list.size() >= MAX_KEYS || bytes >= MAX_BYTES;
    }

    void read(QuorateClient client, ScanRequest range) {
      Iterator<KeyValue> rows = client.kv().scan(range.withLimit(MAX_KEYS));
      while (!isFull() && rows.hasNext()) {
        KeyValue row = rows.next();
        list.add(row);
        bytes += row.key().length + row.requireValue().length;
      }
    }
  }

  /** Reads the list; {@code grants} are the caller's, and empty if it has only built-in roles. */
  public static HaltedDeliveries read(QuorateClient client, List<KeyGrant> grants) {
    try {
      QuorateClient impatient = client.withTimeout(TIMEOUT);
      return of(
          impatient,
          ExpectedError.emptyIf(ErrorCode.PERMISSION_DENIED, () -> scan(impatient, grants))
              .orElseGet(BoundedRows::new));
    } catch (QuorateException e) {
      return new HaltedDeliveries(List.of(), "unknown (" + e.detail() + ")");
    }
  }

  private static BoundedRows scan(QuorateClient client, List<KeyGrant> grants) {
    BoundedRows rows = new BoundedRows();
    for (GrantInfo grant :
        grants.isEmpty() ? List.of(ALL) : grants.stream().map(KeyGrant::info).toList()) {
      byte[] start = isBefore(grant.start(), ALL.start()) ? ALL.start() : grant.start();
      byte[] end =
          grant.end().length > 0 && isBefore(grant.end(), ALL.end()) ? grant.end() : ALL.end();
      if (grant.read() && isBefore(start, end) && !rows.isFull()) {
        rows.read(client, ScanRequest.range(start, end));
      }
    }
    return rows;
  }

  private static boolean isBefore(byte[] key, byte[] other) {
    return Arrays.compareUnsigned(key, other) < 0;
  }

  private static HaltedDeliveries of(QuorateClient client, BoundedRows rows) {
    List<Halt> items = new ArrayList<>();
    String warning = rows.isFull() ? "only the first deliveries were checked" : null;
    int checked = 0;
    for (Map.Entry<String, Map<String, byte[]>> folder : byPrefix(rows.list).entrySet()) {
      try {
        DeliveryView view = new DeliveryKeys(folder.getKey()).view(folder.getValue());
        if (view.record().turns().stream().noneMatch(view::halts)) {
          continue;
        } else if (++checked > MAX_PREFIXES) {
          return new HaltedDeliveries(items, "further prefixes can be halted");
        }
        currentHalt(client, folder.getKey(), view).ifPresent(items::add);
      } catch (CliException e) {
        warning = e.getMessage();
      }
    }
    return new HaltedDeliveries(items, warning);
  }

  /** The record is a folder's last key, so a folder that the limit has cut shows no halt. */
  private static Map<String, Map<String, byte[]>> byPrefix(List<KeyValue> rows) {
    Map<String, Map<String, byte[]>> folders = new LinkedHashMap<>();
    for (KeyValue row : rows) {
      Matcher key = KEY.matcher(new String(row.key(), UTF_8));
      if (key.matches()) {
        folders
            .computeIfAbsent(key.group(1), prefix -> new HashMap<>())
            .put(key.group(2), row.requireValue());
      }
    }
    return folders;
  }

  /** While no instance runs, the record keeps the halts of values that have been replaced. */
  private static Optional<Halt> currentHalt(
      QuorateClient client, String prefix, DeliveryView view) {
    return ExpectedError.emptyIf(ErrorCode.PERMISSION_DENIED, () -> haltsOf(client, prefix, view))
        .flatMap(halts -> halts.stream().findFirst())
        .map(turn -> new Halt(prefix, turn.name(), turn.failure()));
  }

  /** For a prefix that is too large to read, all halts count. */
  private static List<DeliveryRecord.Turn> haltsOf(
      QuorateClient client, String prefix, DeliveryView view) {
    BoundedRows rows = new BoundedRows();
    rows.read(client, ScanRequest.prefix(prefix.getBytes(UTF_8)).withSnapshot(true));
    return rows.isFull()
        ? view.record().turns().stream().filter(view::halts).toList()
        : view.haltsOf(new PrefixHistory(client, prefix).stateOf(rows.list.iterator()).digest());
  }

  /** One line for each halt, and one for the warning. */
  public List<String> lines() {
    return Stream.concat(
            items.stream()
                .map(halt ->
                    "%s  failed on %s: %s"
                        .formatted(halt.prefix(), halt.instance(), halt.reason())),
            Stream.ofNullable(warning))
        .map(DeliveryText::safe)
        .toList();
  }
}
