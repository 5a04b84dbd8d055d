package io.quorate.storage.background.backup.takeover;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.quorate.internal.v1.AuthenticatedRecord;
import io.quorate.internal.v1.ServerList;
import io.quorate.internal.v1.Takeover;
import io.quorate.model.backup.StoreSummary;
import io.quorate.model.backup.Takeovers;
import io.quorate.model.secret.MasterKeys;
import io.quorate.model.secret.RecordMac;
import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.platform.file.NewFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The files of the backup store that are about clusters:
 *
 * <pre>
 *   quorate.clusters/CLUSTER.servers.NUMBER           a ServerList; the highest number counts
 *   quorate.clusters/CLUSTER.servers                  the same, as release 0.8.0 wrote it
 *   quorate.clusters/CLUSTER.takeover.SUCCESSOR.TIME  a Takeover
 *   quorate.clusters/CLUSTER.watch.ID                 a request of a {@link LivenessCheck}
 *   quorate.clusters/CLUSTER.watch.ID.ID              a reply to it
 * </pre>
 *
 * Lists and takeovers are {@link AuthenticatedRecord}s, and count only under the name that their
 * content gives. Requests sort after takeovers, so they can't push one out of a listing. A file is
 * never replaced by another content, and no deletion needs to succeed, which suits versioned
 * buckets and retention policies. Thread-safe; blocks, and fails as the store does.
 */
public record ClusterFiles(BackupStore store) {
  private static final int FORMAT = 1;
  private static final RecordMac OF_TAKEOVERS = new RecordMac("takeover");
  private static final RecordMac OF_SERVERS = new RecordMac("servers");
  private static final String SERVERS = ".servers";
  private static final String TAKEOVER = ".takeover.";
  private static final Pattern TAKEOVER_NAME =
      Pattern.compile(Takeovers.CLUSTER_ID + "\\.takeover\\." + Takeovers.CLUSTER_ID + "\\.\\d+");
  private static final Pattern SERVERS_NAME =
      Pattern.compile("(" + Takeovers.CLUSTER_ID + ")\\.servers(?:\\.(\\d{10}))?");
  private static final String WATCH = ".watch.";
  private static final Pattern REQUEST_NAME =
      Pattern.compile(Takeovers.CLUSTER_ID + "\\.watch\\.[0-9a-f-]{36}");
  private static final int MAX_BYTES = 1 << 20;
  private static final int MAX_FILES = 4_096;
  private static final int MAX_TAGS = 64;
  private static final int MAX_TAKEOVERS_OF_ONE = 64;

  /** One page of an S3 listing. */
  private static final int MAX_OF_ONE = 1_000;

  /**
   * A file with the name of a takeover.
   *
   * @param keyIds the keys of this node that authenticate it; none if it is forged or damaged
   */
  public record Found(String name, Takeover takeover, List<String> keyIds) {}

  /**
   * What the store has for one cluster's nodes.
   *
   * @param takeovers the files that claim that it was replaced
   * @param requests the liveness requests without a reply
   */
  public record Inbox(List<Found> takeovers, List<String> requests) {}

  /** Records a takeover under every key, since a node that was off may have only an earlier one. */
  public void write(Takeover takeover) {
    write(nameOf(takeover), takeover, OF_TAKEOVERS, keys().keyIds());
  }

  /** Adds a list, unless the newest has these addresses and is under the current key. */
  public void write(ServerList servers) {
    String clusterId = servers.getClusterId();
    List<String> current = keys().keyIds().subList(0, 1);
    List<Matcher> earlier = listsOf(clusterId);
    String number = earlier.isEmpty() ? null : earlier.getLast().group(2);
    if (number != null
        && read(earlier.getLast().group())
            .filter(file -> keyIds(file, OF_SERVERS).equals(current))
            .flatMap(file -> serversOf(clusterId, file))
            .filter(newest -> newest.addresses().equals(servers.getAddressesList()))
            .isPresent()) {
      return;
    }
    long next = number == null ? 1 : Long.parseLong(number) + 1;
    String name = String.format(Locale.ROOT, "%s%s.%010d", clusterId, SERVERS, next);
    write(name, servers, OF_SERVERS, current);
    earlier.forEach(list -> delete(list.group()));
  }

  public void delete(Takeover takeover) {
    delete(nameOf(takeover));
  }

  public Inbox inboxOf(String clusterId) {
    List<String> names = list(clusterId + TAKEOVER, MAX_OF_ONE);
    List<String> takeovers =
        names.stream()
            .filter(name -> name.startsWith(clusterId + TAKEOVER))
            .limit(MAX_TAKEOVERS_OF_ONE)
            .toList();
    List<String> requests =
        names.stream()
            .filter(name -> name.startsWith(clusterId + WATCH))
            .filter(REQUEST_NAME.asMatchPredicate())
            .filter(request -> names.stream().noneMatch(name -> name.startsWith(request + ".")))
            .toList();
    return new Inbox(takeovers(takeovers), requests);
  }

  /** Writes a liveness request, and returns its name. Fails if the nodes would not find it. */
  String request(String clusterId) {
    String request = clusterId + WATCH + UUID.randomUUID();
    create(request, new byte[] {FORMAT});
    if (!list(clusterId + TAKEOVER, MAX_OF_ONE).contains(request)) {
      delete(request);
      throw ErrorCode.CONFLICT.error(
          "the backup store does not list a new file; if it has many files %s/%s*, delete them"
              .formatted(Takeovers.DIRECTORY, clusterId + WATCH));
    }
    return request;
  }

  /** Several nodes can reply at once, so each reply has a name of its own. */
  public void reply(String request) {
    create(request + "." + UUID.randomUUID(), new byte[] {FORMAT});
  }

  boolean hasReply(String request) {
    return !withPrefix(request + ".").isEmpty();
  }

  /** Deletes a request and its replies, if the store allows that. */
  void withdraw(String request) {
    delete(request);
    store.cleanUp(() -> withPrefix(request + ".").forEach(this::delete));
  }

  /** The releases that reply are those that number their lists. */
  boolean repliesToRequests(String clusterId) {
    return listsOf(clusterId).stream().anyMatch(list -> list.group(2) != null);
  }

  /** The unchecked content of the list that release 0.8.0 replaces every 15 seconds. */
  Optional<ByteString> heartbeatOf(String clusterId) {
    return store.access(() -> bytes(clusterId + SERVERS));
  }

  /** By cluster id, the clusters that have taken over from it under any of this node's keys. */
  public Map<String, List<String>> successors() {
    Map<String, List<String>> successors = new TreeMap<>();
    for (Found found : takeovers(allNames())) {
      if (!found.keyIds().isEmpty()) {
        successors
            .computeIfAbsent(found.takeover().getClusterId(), id -> new ArrayList<>())
            .add(found.takeover().getSuccessorId());
      }
    }
    return successors;
  }

  /** The newest list of servers by cluster id, without the damaged and forged ones. */
  public Map<String, StoreSummary.Servers> servers() {
    Map<String, StoreSummary.Servers> lists = new TreeMap<>();
    for (Matcher name : lists(allNames())) {
      read(name.group())
          .flatMap(file -> serversOf(name.group(1), file))
          .ifPresent(list -> lists.put(name.group(1), list));
    }
    return lists;
  }

  /** Oldest first. */
  private List<Matcher> listsOf(String clusterId) {
    return lists(withPrefix(clusterId + "."));
  }

  private static List<Matcher> lists(List<String> names) {
    return names.stream().map(SERVERS_NAME::matcher).filter(Matcher::matches).toList();
  }

  private Optional<StoreSummary.Servers> serversOf(String clusterId, AuthenticatedRecord file) {
    if (keyIds(file, OF_SERVERS).isEmpty()) {
      return file.getTagsList().stream()
          .flatMap(tag -> RecordMac.keyIdOf(tag.toByteArray()).stream())
          .filter(keyId -> !store.keyIds().contains(keyId))
          .findFirst()
          .map(keyId -> new StoreSummary.Servers(List.of(), keyId));
    }
    return parse(file.getRecord(), ServerList.parser())
        .filter(list -> list.getClusterId().equals(clusterId))
        .map(list -> new StoreSummary.Servers(list.getAddressesList(), null));
  }

  private List<Found> takeovers(List<String> names) {
    return names.stream()
        .filter(TAKEOVER_NAME.asMatchPredicate())
        .flatMap(name -> read(name).map(file -> found(name, file)).stream())
        .toList();
  }

  private Found found(String name, AuthenticatedRecord file) {
    return parse(file.getRecord(), Takeover.parser())
        .filter(takeover -> nameOf(takeover).equals(name))
        .map(takeover -> new Found(name, takeover, keyIds(file, OF_TAKEOVERS)))
        .orElse(new Found(name, Takeover.getDefaultInstance(), List.of()));
  }

  private static String nameOf(Takeover takeover) {
    return takeover.getClusterId()
        + TAKEOVER
        + takeover.getSuccessorId()
        + "."
        + takeover.getAtMs();
  }

  private List<String> keyIds(AuthenticatedRecord file, RecordMac mac) {
    Optional<MasterKeys> keys = store.keys();
    if (file.getFormat() != FORMAT || keys.isEmpty() || file.getTagsCount() > MAX_TAGS) {
      return List.of();
    }
    byte[] record = file.getRecord().toByteArray();
    return file.getTagsList().stream()
        .flatMap(tag -> mac.verify(keys.get(), record, tag.toByteArray()).stream())
        .toList();
  }

  private MasterKeys keys() {
    return store
        .keys()
        .orElseThrow(() ->
            ErrorCode.BACKUP_KEY_UNKNOWN.error(
                "a takeover needs the old cluster's backup key or master key, and the node has neither"));
  }

  private List<String> allNames() {
    List<String> names = list("", MAX_FILES + 1);
    if (names.size() > MAX_FILES) {
      throw ErrorCode.CONFLICT.error(
          "%s in the backup store has more than %s files; delete those of clusters that no longer exist"
              .formatted(Takeovers.DIRECTORY, MAX_FILES));
    }
    return names;
  }

  private List<String> withPrefix(String prefix) {
    return list(prefix, MAX_OF_ONE).stream().filter(name -> name.startsWith(prefix)).toList();
  }

  private List<String> list(String after, int limit) {
    return store.access(() -> store.files().list(Takeovers.DIRECTORY, after, limit));
  }

  private void write(String name, MessageLite record, RecordMac mac, List<String> keyIds) {
    AuthenticatedRecord.Builder file =
        AuthenticatedRecord.newBuilder().setFormat(FORMAT).setRecord(record.toByteString());
    keyIds.forEach(
        keyId -> file.addTags(ByteString.copyFrom(mac.sign(keys(), keyId, record.toByteArray()))));
    store.requireIdentity();
    create(name, file.build().toByteArray());
  }

  private void delete(String name) {
    store.cleanUp(() -> store.files().delete(Takeovers.DIRECTORY, name));
  }

  private void create(String name, byte[] content) {
    store.run(() -> {
      try (NewFile out = store.files().create(Takeovers.DIRECTORY, name)) {
        out.write(content);
        out.commit();
      }
    });
  }

  /** Empty if the file was deleted since the listing. A malformed file has no tags. */
  private Optional<AuthenticatedRecord> read(String name) {
    return store
        .access(() -> bytes(name))
        .map(bytes ->
            parse(bytes, AuthenticatedRecord.parser())
                .orElse(AuthenticatedRecord.getDefaultInstance()));
  }

  private Optional<ByteString> bytes(String name) throws IOException {
    try (InputStream in = Channels.newInputStream(store.files().open(Takeovers.DIRECTORY, name))) {
      return Optional.of(ByteString.copyFrom(in.readNBytes(MAX_BYTES)));
    } catch (NoSuchFileException deleted) {
      return Optional.empty();
    }
  }

  private static <T> Optional<T> parse(ByteString bytes, Parser<T> parser) {
    try {
      return Optional.of(parser.parseFrom(bytes));
    } catch (InvalidProtocolBufferException malformed) {
      return Optional.empty();
    }
  }
}
