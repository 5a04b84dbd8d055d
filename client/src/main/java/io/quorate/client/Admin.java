package io.quorate.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.client.admin.AdminRequest;
import io.quorate.client.admin.BackupFileRequests.SendBackupPiece;
import io.quorate.client.admin.ClusterInfo;
import io.quorate.client.admin.ClusterRequests.GetCluster;
import io.quorate.client.admin.ClusterRequests.GetHealth;
import io.quorate.client.admin.ClusterRequests.GetNode;
import io.quorate.client.admin.ClusterRequests.ListGateways;
import io.quorate.client.admin.ClusterRequests.ListNodes;
import io.quorate.client.admin.Compaction;
import io.quorate.client.admin.GatewayList;
import io.quorate.client.admin.GrantInfo;
import io.quorate.client.admin.GroupInfo;
import io.quorate.client.admin.GroupRequests.CompactGroup;
import io.quorate.client.admin.GroupRequests.CreateSnapshot;
import io.quorate.client.admin.GroupRequests.GetGroup;
import io.quorate.client.admin.GroupRequests.ListGroups;
import io.quorate.client.admin.GroupRequests.ListMembers;
import io.quorate.client.admin.GroupRequests.ListSnapshots;
import io.quorate.client.admin.GroupRequests.TransferLeader;
import io.quorate.client.admin.Health;
import io.quorate.client.admin.IssuerInfo;
import io.quorate.client.admin.IssuerRequests.DeleteIssuer;
import io.quorate.client.admin.IssuerRequests.ListIssuers;
import io.quorate.client.admin.IssuerRequests.PutIssuer;
import io.quorate.client.admin.KeyGrant;
import io.quorate.client.admin.Leadership;
import io.quorate.client.admin.MemberInfo;
import io.quorate.client.admin.NewTenant;
import io.quorate.client.admin.NodeInfo;
import io.quorate.client.admin.RoleInfo;
import io.quorate.client.admin.RoleRequests.CreateRole;
import io.quorate.client.admin.RoleRequests.DeleteRole;
import io.quorate.client.admin.RoleRequests.GetRole;
import io.quorate.client.admin.RoleRequests.ListRoles;
import io.quorate.client.admin.RoleRequests.ReplaceRole;
import io.quorate.client.admin.RoleRequests.RoleDefinition;
import io.quorate.client.admin.SigningKeyInfo;
import io.quorate.client.admin.SigningKeyRequests.ListSigningKeys;
import io.quorate.client.admin.SigningKeyRequests.RotateSigningKey;
import io.quorate.client.admin.SnapshotInfo;
import io.quorate.client.admin.StorageQuota;
import io.quorate.client.admin.TenantInfo;
import io.quorate.client.admin.TenantRequests.CreateTenant;
import io.quorate.client.admin.TenantRequests.DeleteTenant;
import io.quorate.client.admin.TenantRequests.GetTenant;
import io.quorate.client.admin.TenantRequests.GetTenantUsage;
import io.quorate.client.admin.TenantRequests.ListTenants;
import io.quorate.client.admin.TenantRequests.ResumeTenant;
import io.quorate.client.admin.TenantRequests.SuspendTenant;
import io.quorate.client.admin.TenantRequests.UndeleteTenant;
import io.quorate.client.admin.TenantRequests.UpdateTenant;
import io.quorate.client.admin.TenantUsage;
import io.quorate.client.admin.VersionRuleInfo;
import io.quorate.client.admin.VersionRuleRequests.DeleteVersionRule;
import io.quorate.client.admin.VersionRuleRequests.ListVersionRules;
import io.quorate.client.admin.VersionRuleRequests.SetVersionRule;
import io.quorate.proto.admin.AdminAction;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.admin.Member;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * The admin API. It requires a staff login (tenant {@code system}), except that a tenant's owners
 * can manage its roles.
 */
public final class Admin {
  private final Transport transport;

  Admin(Transport transport) {
    this.transport = transport;
  }

  /**
   * Sends any request of the admin API, such as {@code new GroupRequests.GetGroup("g1")}.
   *
   * <p>The admin API does not deduplicate. So a change whose response was lost is not applied
   * again, and fails with {@code OUTCOME_UNKNOWN}. An update with an entity tag still succeeds if
   * the state is as requested.
   *
   * @return the decoded response
   */
  @SuppressWarnings({"unchecked", "NullAway"}) // As the request declares it; Void is always null.
  public <R> R call(AdminRequest<R> request) {
    AdminAction<R> action = AdminAction.of(typeOf(request));
    HttpCall call = callOf(action, request);
    byte[] body =
        isConditionalUpdate(call)
            ? transport.awaitUpdateOfRights(call)
            : transport.await(call, ResponseDecoder.BODY);
    if (action.response().hasRawClass(byte[].class)) {
      return (R) body;
    }
    return action.response().hasRawClass(Void.class)
        ? null
        : (R) Json.read(body, action.response());
  }

  @SuppressWarnings("unchecked") // R is the request's response type.
  private static <R> Class<? extends AdminRequest<R>> typeOf(AdminRequest<R> request) {
    return (Class<? extends AdminRequest<R>>) request.getClass();
  }

  /** A record clears a setting with 0 or an empty string, and JSON does so with null. */
  private static JsonNode withNulls(Member member, JsonNode value) {
    if (!member.schema().clearable()) {
      return value;
    }
    if (value instanceof ObjectNode object) {
      Member.of(member.rawType()).stream()
          .filter(setting -> object.has(setting.name()))
          .forEach(setting ->
              object.set(setting.name(), withNulls(setting, object.get(setting.name()))));
    }
    return "".equals(value.textValue()) || (value.isNumber() && value.asLong() == 0)
        ? NullNode.instance
        : value;
  }

  private static HttpCall callOf(AdminAction<?> action, AdminRequest<?> request) {
    if (request instanceof SendBackupPiece piece) {
      // Its body is not JSON, and the node ignores a piece that it has.
      String target = action.path().replace("{upload}", PercentEncoding.query(piece.upload()));
      return new HttpCall(
              action.method(), target + "?offset=" + piece.offset(), HttpCall.Effect.REPEATABLE)
          .bytes(piece.content());
    }
    ObjectNode members = ApiJson.MAPPER.valueToTree(request);
    ObjectNode body = ApiJson.MAPPER.createObjectNode();
    String path = action.path();
    List<String> headers = new ArrayList<>();
    StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
    for (Member member : action.members()) {
      String name = member.name();
      JsonNode value = members.path(name);
      if (value.isNull() || value.isMissingNode()) {
        continue;
      }
      switch (action.placeOf(member)) {
        case PATH -> path = path.replace("{" + name + "}", PercentEncoding.query(value.asText()));
        case QUERY -> {
          if (member.rawType() == byte[].class) {
            query.add(
                name
                    + "="
                    + PercentEncoding.query(ApiJson.MAPPER.convertValue(value, byte[].class)));
          } else if (!member.isBoolean() || value.asBoolean()) { // An omitted flag is false.
            query.add(name + "=" + PercentEncoding.query(value.asText()));
          }
        }
        case HEADER -> headers.addAll(List.of(AdminAction.nameOf(member), value.asText()));
        case BODY -> body.set(name, withNulls(member, value));
      }
    }
    String method = action.method();
    HttpCall.Effect effect =
        method.equals("GET") || request.dryRun()
            ? HttpCall.Effect.NONE
            : HttpCall.Effect.NOT_IDEMPOTENT;
    HttpCall call = new HttpCall(method, path + query, headers, null, effect);
    return method.equals("GET") || method.equals("DELETE") ? call : call.json(Json.body(body));
  }

  private static boolean isConditionalUpdate(HttpCall call) {
    return call.effect() != HttpCall.Effect.NONE
        && call.isConditional()
        && !call.method().equals("DELETE");
  }

  /**
   * Downloads a file, such as {@code new GroupRequests.DownloadSnapshot("g1", "g1-9", null)}.
   *
   * @return the content, which the caller reads and closes; an {@link java.io.IOException} from the
   *     stream means that the transfer failed, or that no data arrived within the client's timeout
   */
  public InputStream open(AdminRequest<byte[]> request) {
    AdminAction<byte[]> action = AdminAction.of(typeOf(request));

    Download content = new Download(transport.timeout());
    Blocking.read(transport.stream(callOf(action, request))).subscribe(content);
    return content;
  }

  /** Returns the API that downloads and uploads backups as files. */
  public BackupTransfers backupTransfers() {
    return new BackupTransfers(this);
  }

  public ClusterInfo cluster() {
    return call(new GetCluster());
  }

  public Health health() {
    return call(new GetHealth());
  }

  public List<NodeInfo> nodes() {
    return call(new ListNodes());
  }

  /** The gateways with their connections and limits. A gateway of 0.7.0 lacks this route. */
  public GatewayList gateways() {
    return call(new ListGateways());
  }

  public NodeInfo node(String node) {
    return call(new GetNode(node));
  }

  public List<GroupInfo> groups() {
    return call(new ListGroups());
  }

  public GroupInfo group(String group) {
    return call(new GetGroup(group));
  }

  public List<MemberInfo> members(String group) {
    return call(new ListMembers(group));
  }

  /** Transfers a group's leadership; if {@code target} is null, the leader chooses. */
  public Leadership transferLeader(String group, @Nullable String target) {
    return call(new TransferLeader(group, target));
  }

  /** Takes a snapshot on {@code node}, or on the leader if that is null. */
  public SnapshotInfo createSnapshot(String group, @Nullable String node) {
    return call(new CreateSnapshot(group, node));
  }

  /** Newest first. */
  public List<SnapshotInfo> snapshots(String group) {
    return call(new ListSnapshots(group)).items();
  }

  /** Compacts a group's history below a revision; null means the current revision. */
  public Compaction compact(String group, @Nullable Long revision) {
    return call(new CompactGroup(group, revision));
  }

  public List<TenantInfo> tenants() {
    return call(new ListTenants());
  }

  public TenantInfo tenant(String tenant) {
    return call(new GetTenant(tenant));
  }

  /** Returns a tenant's storage usage and quota. */
  public TenantUsage tenantUsage(String tenant) {
    return call(new GetTenantUsage(tenant));
  }

  @SuppressWarnings("NullAway") // NullAway misses that the owner, a nested type, is nullable.
  public TenantInfo createTenant(NewTenant tenant) {
    return call(
        new CreateTenant(
            tenant.name(),
            tenant.shards(),
            tenant.allowedGroups(),
            tenant.historyWindow(),
            tenant.quota(),
            null,
            tenant.owner()));
  }

  /** Sets a tenant's storage quota; null removes it. */
  public TenantInfo setQuota(String tenant, @Nullable StorageQuota quota) {
    StorageQuota none = new StorageQuota(null, null, null);
    return call(new UpdateTenant(tenant, null, Objects.requireNonNullElse(quota, none), null));
  }

  /** Suspends a tenant; its data is kept. */
  public TenantInfo suspendTenant(String tenant) {
    return call(new SuspendTenant(tenant));
  }

  public TenantInfo resumeTenant(String tenant) {
    return call(new ResumeTenant(tenant));
  }

  /**
   * Deletes a tenant with all its data.
   *
   * @param grace how long the tenant can be undeleted, such as {@code 7d}, or {@code 0s}
   */
  public TenantInfo deleteTenant(String tenant, String grace) {
    return call(new DeleteTenant(tenant, tenant, grace));
  }

  /** Restores a deleted tenant within its grace period. */
  public TenantInfo undeleteTenant(String tenant) {
    return call(new UndeleteTenant(tenant));
  }

  /**
   * Limits how far back a tenant can read history.
   *
   * @param window such as {@code 2m}; null for the cluster's history window
   */
  public TenantInfo setHistoryWindow(String tenant, @Nullable String window) {
    return call(new UpdateTenant(tenant, Objects.requireNonNullElse(window, ""), null, null));
  }

  public List<IssuerInfo> issuers() {
    return call(new ListIssuers());
  }

  /** Creates or replaces an issuer. */
  public IssuerInfo putIssuer(
      String name,
      String url,
      String audience,
      String usernameClaim,
      List<IssuerInfo.Grant> grants) {
    return call(new PutIssuer(name, url, audience, usernameClaim, grants));
  }

  public IssuerInfo deleteIssuer(String name) {
    return call(new DeleteIssuer(name));
  }

  /** Returns the audit log API. */
  public Audit audit() {
    return new Audit(transport, this);
  }

  /** Newest first. */
  public List<SigningKeyInfo> signingKeys() {
    return call(new ListSigningKeys());
  }

  /**
   * Rotates the token signing key. The new key is published first and signs later.
   *
   * @param publishFor how long the key is published before it signs, such as {@code 1h}; null for
   *     the default of 10 minutes
   */
  public SigningKeyInfo rotateSigningKey(@Nullable String publishFor) {
    return rotateSigningKey(publishFor, false);
  }

  /**
   * Rotates the token signing key, and optionally revokes the older keys, as after a leak.
   *
   * @param revokeOld whether to delete the older keys when the new one starts signing; all users
   *     must then log in again
   */
  public SigningKeyInfo rotateSigningKey(@Nullable String publishFor, boolean revokeOld) {
    return call(new RotateSigningKey(publishFor, revokeOld));
  }

  /**
   * Lists a tenant's custom roles.
   *
   * @param tenant null for the caller's own tenant; staff must name one
   */
  public List<RoleInfo> roles(@Nullable String tenant) {
    return call(new ListRoles(tenant)).stream().map(RoleDefinition::info).toList();
  }

  public RoleInfo role(@Nullable String tenant, String name) {
    return call(new GetRole(name, tenant)).info();
  }

  public RoleInfo createRole(@Nullable String tenant, String name, List<GrantInfo> grants) {
    return call(new CreateRole(name, grants.stream().map(KeyGrant::of).toList(), tenant)).info();
  }

  /** Replaces a role's grants. */
  public RoleInfo updateRole(@Nullable String tenant, String name, List<GrantInfo> grants) {
    return call(new ReplaceRole(name, grants.stream().map(KeyGrant::of).toList(), tenant)).info();
  }

  /** Deletes a role that is not assigned to any user. */
  public void deleteRole(@Nullable String tenant, String name) {
    call(new DeleteRole(name, tenant));
  }

  /** Lists a tenant's rules for keeping versions, ascending by prefix. */
  public List<VersionRuleInfo> versionRules(String tenant) {
    return call(new ListVersionRules(tenant));
  }

  /**
   * Keeps the last versions of each key with a prefix, beyond the history window.
   *
   * @param versions counts the current version too; 0 exempts the keys from a shorter prefix's rule
   */
  public VersionRuleInfo setVersionRule(String tenant, byte[] prefix, int versions) {
    return call(new SetVersionRule(tenant, prefix, versions));
  }

  /** Removes the rule of a prefix. The versions that it has kept stay until they are purged. */
  public void deleteVersionRule(String tenant, byte[] prefix) {
    call(new DeleteVersionRule(tenant, prefix));
  }
}
