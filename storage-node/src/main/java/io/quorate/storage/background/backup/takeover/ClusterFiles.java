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
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The files of the backup store that are about clusters, each an {@link AuthenticatedRecord}:
 *
 * <pre>
 *   quorate.clusters/CLUSTER.servers                  a ServerList
 *   quorate.clusters/CLUSTER.takeover.SUCCESSOR.TIME  a Takeover
 * </pre>
 *
 * A record counts only under the name that its content gives. No two clusters write one file, so
 * the store needs no conditional writes. Thread-safe; blocks, and fails as the store does.
 */
public record ClusterFiles(BackupStore store) {
  private static final int FORMAT = 1;
  private static final RecordMac OF_TAKEOVERS = new RecordMac("takeover");
  private static final RecordMac OF_SERVERS = new RecordMac("servers");
  private static final String SERVERS = ".servers";
  private static final String TAKEOVER = ".takeover.";
  private static final Pattern TAKEOVER_NAME =
      Pattern.compile(Takeovers.CLUSTER_ID + "\\.takeover\\." + Takeovers.CLUSTER_ID + "\\.\\d+");
  private static final int MAX_BYTES = 1 << 20;
  private static final int MAX_FILES = 4_096;
  private static final int MAX_TAGS = 64;
  private static final int MAX_TAKEOVERS_OF_ONE = 64;

  /**
   * A file with the name of a takeover.
   *
   * @param keyIds the keys of this node that authenticate it; none if it is forged or damaged
   */
  public record Found(String name, Takeover takeover, List<String> keyIds) {}

  /** Records a takeover under every key, since a node that was off may have only an earlier one. */
  public void write(Takeover takeover) {
    write(nameOf(takeover), takeover, OF_TAKEOVERS, keys().keyIds());
  }

  public void write(ServerList servers) {
    write(servers.getClusterId() + SERVERS, servers, OF_SERVERS, keys().keyIds().subList(0, 1));
  }

  public void delete(Takeover takeover) {
    store.cleanUp(() -> store.files().delete(Takeovers.DIRECTORY, nameOf(takeover)));
  }

  /** The files that claim that a cluster was replaced. */
  public List<Found> takeoversOf(String clusterId) {
    String prefix = clusterId + TAKEOVER;
    return takeovers(
        list(prefix, MAX_TAKEOVERS_OF_ONE).stream()
            .filter(name -> name.startsWith(prefix))
            .toList());
  }

  /** The unchecked content of a cluster's list of servers, which changes while it runs. */
  public Optional<ByteString> heartbeatOf(String clusterId) {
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

  /** The lists of servers by cluster id, without the damaged and forged ones. */
  public Map<String, StoreSummary.Servers> servers() {
    Map<String, StoreSummary.Servers> lists = new TreeMap<>();
    for (String name : allNames()) {
      if (name.endsWith(SERVERS)) {
        String clusterId = name.substring(0, name.length() - SERVERS.length());
        read(name)
            .flatMap(file -> serversOf(clusterId, file))
            .ifPresent(list -> lists.put(clusterId, list));
      }
    }
    return lists;
  }

  private Optional<StoreSummary.Servers> serversOf(String clusterId, AuthenticatedRecord file) {
    if (keyIds(file, OF_SERVERS).isEmpty()) {
      return file.getTagsList().stream()
          .flatMap(tag -> RecordMac.keyIdOf(tag.toByteArray()).stream())
          .filter(keyId -> !store.keyIds().contains(keyId))
          .findFirst()
          .map(keyId -> new StoreSummary.Servers(0, List.of(), keyId));
    }
    return parse(file.getRecord(), ServerList.parser())
        .filter(list -> list.getClusterId().equals(clusterId))
        .map(list -> new StoreSummary.Servers(list.getAtMs(), list.getAddressesList(), null));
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

  private List<String> list(String after, int limit) {
    return store.access(() -> store.files().list(Takeovers.DIRECTORY, after, limit));
  }

  private void write(String name, MessageLite record, RecordMac mac, List<String> keyIds) {
    AuthenticatedRecord.Builder file =
        AuthenticatedRecord.newBuilder().setFormat(FORMAT).setRecord(record.toByteString());
    keyIds.forEach(
        keyId -> file.addTags(ByteString.copyFrom(mac.sign(keys(), keyId, record.toByteArray()))));
    store.requireIdentity();
    store.run(() -> {
      try (NewFile out = store.files().create(Takeovers.DIRECTORY, name)) {
        out.write(file.build().toByteArray());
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
