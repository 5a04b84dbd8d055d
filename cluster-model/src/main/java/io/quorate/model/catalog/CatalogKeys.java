package io.quorate.model.catalog;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;

/**
 * The keys of the catalog's records in group {@code meta}'s own keyspace, one key per record.
 * Numbers are zero-padded, so that key order is numeric order.
 *
 * <p>The records that every node and gateway needs for requests form one range, the view, from
 * {@link #VIEW_START} to {@link #VIEW_END}. It is pushed to all of them on every change. Records
 * that may be numerous or are sensitive are outside it: users directly after it, the others under
 * keys that do not begin with {@code catalog/}.
 */
public final class CatalogKeys {
  /** The group that holds the catalog. */
  public static final String GROUP = "meta";

  public static final String VIEW_START = "catalog/";

  public static final String CLUSTER = VIEW_START + "cluster";

  /** The routing epoch: eight bytes, big endian. */
  public static final String EPOCH = VIEW_START + "epoch";

  public static final String NODES = VIEW_START + "node/";
  public static final String GROUPS = VIEW_START + "group/";
  public static final String TENANTS = VIEW_START + "tenant/";
  public static final String ROUTES = VIEW_START + "route/";
  public static final String ROLES = VIEW_START + "role/";
  public static final String REMOVED_TENANTS = VIEW_START + "removed-tenant/";
  public static final String ISSUERS = VIEW_START + "issuer/";
  public static final String REVOCATIONS = VIEW_START + "revocation/";
  public static final String SIGNING_KEYS = VIEW_START + "signing-key/";
  public static final String ADMITTED_MACHINES = VIEW_START + "admitted-machine/";
  public static final String REMOVED_MACHINES = VIEW_START + "removed-machine/";

  /** A further removal evicts the oldest one. */
  public static final int MAX_REMOVED_MACHINES = 1_000;

  public static final String RUNNING_JOBS = VIEW_START + "job/";

  public static final String USERS = VIEW_START + "user/";
  public static final String VIEW_END = USERS;
  public static final String DELETED_USERS = VIEW_START + "users-deleted/";

  public static final String SESSIONS = "session/";
  private static final String SESSION_ALLOWANCES = "session-allowance/";
  private static final String DISPLAY_NAMES = "display-name/";
  private static final int DISPLAY_NAME_BUCKETS = 256;
  public static final String API_KEYS = "api-key/";

  /** The highest tenant id ever assigned. */
  public static final String LAST_TENANT_ID = "sequence/tenant-id";

  /** New tenants get ids above this one: lower ones may have been used in a lost history. */
  public static final String TENANT_ID_FLOOR = "sequence/tenant-id-floor";

  /** The id of the newest job. */
  public static final String LAST_JOB_ID = "sequence/job-id";

  public static final String ENDED_JOBS = "job/";

  private static final String MANUAL_BACKUPS = "manual-backup/";
  private static final String SCHEDULED_BACKUPS = "scheduled-backup/";

  public static final String JOIN_TOKENS = "join-token/";
  public static final String MACHINES = "machine/";
  private static final String MACHINE_SECRETS = "machine-secrets/";
  public static final String MACHINE_TOKENS = "machine-token/";

  /** The latest periodic cut of the data groups. It changes up to twice a second. */
  public static final String CUT = "cut";

  /** The last committed move. It sorts after {@link #CUT}, with which it is archived. */
  public static final String LAST_MOVE = "last-move";

  public static final String AUDIT_SETTINGS = "audit/settings";
  public static final String AUDIT_HEADS = "audit/head/";
  public static final String AUDIT_LINES = "audit/line/";

  /** All key prefixes that are followed by a tenant id. */
  public static final List<String> NUMBERED =
      List.of(USERS, SESSIONS, API_KEYS, ROLES, ROUTES, REMOVED_TENANTS, AUDIT_HEADS, AUDIT_LINES);

  /**
   * The prefixes of the records that cluster backups and the archive have, in ascending order.
   * Sessions end with the cluster, and the restoring cluster has its own nodes, groups and routes.
   */
  public static final List<String> RESTORED =
      List.of(API_KEYS, AUDIT_SETTINGS, ISSUERS, ROLES, TENANTS, USERS, DELETED_USERS);

  private CatalogKeys() {}

  public static String node(String nodeId) {
    return NODES + nodeId;
  }

  public static String machine(String name) {
    return MACHINES + name;
  }

  public static String machineSecrets(String name) {
    return MACHINE_SECRETS + name;
  }

  public static String admittedMachine(String name) {
    return ADMITTED_MACHINES + name;
  }

  public static String removedMachine(ByteString keyDigest) {
    return REMOVED_MACHINES + HexFormat.of().formatHex(keyDigest.toByteArray());
  }

  public static String group(String groupId) {
    return GROUPS + groupId;
  }

  public static String tenant(String name) {
    return TENANTS + name;
  }

  /** The key of a tenant that is being purged. It uses the id, since the name may be reused. */
  public static String removedTenant(int tenantId) {
    return REMOVED_TENANTS + padded(10, tenantId);
  }

  /** The prefix of a tenant's shard routes. */
  public static String routes(int tenantId) {
    return ROUTES + padded(10, tenantId) + "/";
  }

  public static String route(int tenantId, int firstShard) {
    return routes(tenantId) + padded(5, firstShard);
  }

  /** The prefix of a tenant's custom roles. */
  public static String roles(int tenantId) {
    return ROLES + padded(10, tenantId) + "/";
  }

  public static String role(int tenantId, String name) {
    return roles(tenantId) + name;
  }

  public static String signingKey(String keyId) {
    return SIGNING_KEYS + keyId;
  }

  public static String runningJob(long jobId) {
    return RUNNING_JOBS + padded(20, jobId);
  }

  public static String endedJob(long jobId) {
    return ENDED_JOBS + padded(20, jobId);
  }

  public static String issuer(String name) {
    return ISSUERS + name;
  }

  /** The prefix of a tenant's users. */
  public static String users(int tenantId) {
    return USERS + padded(10, tenantId) + "/";
  }

  /** A user's key: names are only unique within a tenant. */
  public static String user(int tenantId, String username) {
    return users(tenantId) + username;
  }

  /** The key of the list of a tenant's deleted users. */
  public static String deletedUsers(int tenantId) {
    return DELETED_USERS + padded(10, tenantId) + "/";
  }

  /** The key of the head of a tenant's audit log. The log of {@code system} has all lines. */
  public static String auditHead(int tenantId) {
    return AUDIT_HEADS + padded(10, tenantId);
  }

  /** The prefix of a tenant's audit log lines. */
  public static String auditLines(int tenantId) {
    return AUDIT_LINES + padded(10, tenantId) + "/";
  }

  public static String auditLine(int tenantId, long sequence) {
    return auditLines(tenantId) + padded(20, sequence);
  }

  /** The key of a revocation, by the id of a session or an API key. */
  public static String revocation(String sessionId) {
    return REVOCATIONS + sessionId;
  }

  /** The prefix of a user's sessions. Usernames contain no slash. */
  public static String sessions(int tenantId, String username) {
    return sessions(tenantId) + username + "/";
  }

  /** The prefix of a tenant's sessions. */
  public static String sessions(int tenantId) {
    return SESSIONS + padded(10, tenantId) + "/";
  }

  public static String session(int tenantId, String username, String sessionId) {
    return sessions(tenantId, username) + sessionId;
  }

  /** The prefix of a tenant's allowances of sessions, which the issuer's name follows. */
  public static String sessionAllowances(int tenantId) {
    return SESSION_ALLOWANCES + padded(10, tenantId) + "/";
  }

  /** The prefix of a tenant's buckets of display names. */
  public static String displayNames(int tenantId) {
    return DISPLAY_NAMES + padded(10, tenantId) + "/";
  }

  /**
   * The key of the bucket for a user's display name. The Java specification fixes a string's hash
   * code.
   */
  public static String displayNames(int tenantId, String username) {
    return displayNames(tenantId)
        + padded(3, Math.floorMod(username.hashCode(), DISPLAY_NAME_BUCKETS));
  }

  /** The prefix of a tenant's API keys. */
  public static String apiKeys(int tenantId) {
    return API_KEYS + padded(10, tenantId) + "/";
  }

  public static String apiKey(int tenantId, String keyId) {
    return apiKeys(tenantId) + keyId;
  }

  /** The prefix of the backups that a tenant's schedule has made. */
  public static String scheduledBackups(int tenantId) {
    return SCHEDULED_BACKUPS + padded(10, tenantId) + "/";
  }

  /** The prefix of a tenant's manual backups; for {@code system}, of the cluster and its groups. */
  public static String manualBackups(int tenantId) {
    return MANUAL_BACKUPS + padded(10, tenantId) + "/";
  }

  /** The prefix of the backups that a group's schedule has made. */
  public static String scheduledGroupBackups(String groupId) {
    return SCHEDULED_BACKUPS + "group/" + groupId + "/";
  }

  /**
   * The prefixes of all records that are purged with a tenant. A new kind of per-tenant record must
   * be added here.
   */
  public static List<String> ofTenant(int tenantId) {
    return List.of(
        users(tenantId),
        deletedUsers(tenantId),
        roles(tenantId),
        sessions(tenantId),
        sessionAllowances(tenantId),
        displayNames(tenantId),
        apiKeys(tenantId),
        auditLines(tenantId),
        scheduledBackups(tenantId),
        manualBackups(tenantId),
        auditHead(tenantId));
  }

  private static String padded(int digits, long number) {
    return String.format(Locale.ROOT, "%0" + digits + "d", number);
  }

  public static byte[] bytes(String key) {
    return key.getBytes(StandardCharsets.UTF_8);
  }
}
