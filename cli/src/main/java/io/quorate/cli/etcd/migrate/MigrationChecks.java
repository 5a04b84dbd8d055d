package io.quorate.cli.etcd.migrate;

import io.quorate.cli.CliException;
import io.quorate.cli.EarlierVersions;
import io.quorate.cli.etcd.migrate.MigrationState.Parties;
import io.quorate.client.QuorateClient;
import io.quorate.client.ScanRequest;
import io.quorate.client.admin.EtcdRequests.EtcdAccess;
import io.quorate.client.admin.EtcdRequests.GetEtcdAccess;
import java.nio.file.Path;
import java.util.Collections;
import java.util.UUID;

/** The checks of both sides before a migration begins or continues. */
final class MigrationChecks {
  static final String START_AGAIN = "start again with a new tenant and a new --state file";

  /** How many revisions the source may still add before it would reach the tenant's. */
  private static final long HEADROOM = 1_000_000_000;

  private MigrationChecks() {}

  /** Checks that clients of etcd's API will be able to use the tenant. */
  static void requireServed(QuorateClient client) {
    EtcdAccess access = client.admin().call(new GetEtcdAccess(null));
    if (access.shards() != 1 || Boolean.FALSE.equals(access.enabled())) {
      throw CliException.conflict(
          "etcd's API does not serve the tenant %s; create one with: quorate tenant create NAME --etcd"
              .formatted(access.tenant()));
    }
  }

  static void requireEmpty(QuorateClient client) {
    if (client.kv().get(Target.MARKER.toByteArray()).isPresent()) {
      throw CliException.conflict(
          "another migration into this tenant has begun; give its file as --state");
    }
    if (client.kv().scan(ScanRequest.all().withKeysOnly(true).withLimit(1)).hasNext()
        || !client.leases().list().isEmpty()) {
      throw CliException.conflict("the tenant has keys or leases; migrate into a new one");
    }
    if (EarlierVersions.mayExist(client, new byte[0])) {
      throw CliException.conflict(
          "the tenant has deleted keys, which a migration would erase; migrate into a new one, or erase them first with: quorate kv compact");
    }
  }

  /**
   * Begins a migration. It raises the tenant's revision before any key is written, so that no
   * revision that a client has cached can pass a comparison there.
   */
  static MigrationState begin(Source source, QuorateClient client, String prefix) {
    requireEmpty(client);
    long floor = Collections.min(client.kv().raiseRevision().values());
    long revision = source.revision();
    if (revision > floor - HEADROOM) {
      throw CliException.conflict(
          "etcd is at revision %s, and the tenant must stay above it; an operator raises it with: quorate cluster raise-revisions --above %s"
              .formatted(revision, revision + 2 * HEADROOM));
    }
    Parties parties =
        new Parties(
            UUID.randomUUID().toString(),
            clusterId(source),
            prefix,
            client.auth().whoami().tenant(),
            dataId(client),
            floor);
    return new MigrationState(
        MigrationState.FORMAT,
        parties,
        MigrationState.Phase.STARTING,
        0,
        source.raftIndex(),
        "",
        null);
  }

  private static String clusterId(Source source) {
    return Long.toHexString(source.header().getClusterId());
  }

  private static String dataId(QuorateClient client) {
    return client.auth().dataId().orElse("");
  }

  static void requireSameSource(Parties parties, Source source, String prefix, Path file) {
    if (!parties.clusterId().equals(clusterId(source)) || !parties.prefix().equals(prefix)) {
      throw CliException.conflict(
          "%s belongs to another etcd or prefix (cluster %s, prefix '%s'); name another file with --state"
              .formatted(file, parties.clusterId(), parties.prefix()));
    }
  }

  static void requireSameTenant(Parties parties, QuorateClient client, Path file) {
    if (!parties.dataId().equals(dataId(client))) {
      throw CliException.conflict(
          "%s belongs to another tenant or cluster, or its tenant %s was restored, reverted, recovered or created again; sign in to that tenant, or %s"
              .formatted(file, parties.tenant(), START_AGAIN));
    }
  }

  /** A restored etcd can have the same cluster id. If it has passed both counters, keys differ. */
  static void requireNotRestored(MigrationState saved, Source source) {
    if (source.revision() < saved.revision() || source.raftIndex() < saved.raftIndex()) {
      throw CliException.conflict("etcd was restored during the migration; " + START_AGAIN);
    }
  }

  static void requireBelowFloor(Parties parties, long revision) {
    if (revision >= parties.floor()) {
      throw CliException.conflict("etcd's revision has reached the tenant's; " + START_AGAIN);
    }
  }
}
