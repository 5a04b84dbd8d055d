package io.quorate.gateway.fake;

import com.google.protobuf.MessageLite;
import io.quorate.internal.v1.ApiKeyRecord;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.CreateApiKeyRequest;
import io.quorate.internal.v1.EndSessionsRequest;
import io.quorate.internal.v1.IdentityChange;
import io.quorate.internal.v1.ListCatalogRequest;
import io.quorate.internal.v1.ListCatalogResponse;
import io.quorate.internal.v1.LookupUserRequest;
import io.quorate.internal.v1.RenewSessionRequest;
import io.quorate.internal.v1.SessionRecord;
import io.quorate.internal.v1.StartSessionRequest;
import io.quorate.internal.v1.UpdateUserRequest;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Users, sessions and API keys as storage nodes have them, with as little of their rules as a
 * gateway can see: the real ones are proved beside them. Thread-safe.
 */
public final class FakeIdentity {
  private static final long SESSION_MS = 12 * 3_600_000;

  private final Clock clock;
  private final Map<String, Integer> tenants = new TreeMap<>();
  private final NavigableMap<String, MessageLite> records = new TreeMap<>();
  private final List<CatalogChange> changes = new CopyOnWriteArrayList<>();

  public FakeIdentity(Clock clock) {
    this.clock = clock;
  }

  public synchronized void add(String tenant, UserRecord user) {
    tenants.put(tenant, user.getTenantId());
    records.put(CatalogKeys.user(user.getTenantId(), user.getUsername()), user);
  }

  public synchronized UserRecord user(String tenant, String username) {
    MessageLite user = records.get(CatalogKeys.user(tenants.getOrDefault(tenant, 0), username));
    if (user == null) {
      throw refusal(ErrorCode.NOT_FOUND);
    }
    return (UserRecord) user;
  }

  /**
   * What the leader of {@code meta} answers to any request about identity.
   *
   * @throws QuorateException when it refuses
   */
  public Object answer(Object request) {
    if (request instanceof LookupUserRequest lookup) {
      return user(lookup.getTenant(), lookup.getUsername());
    }
    return request instanceof ListCatalogRequest list
        ? list(list)
        : change((CatalogChange) request);
  }

  /** What gateways wanted changed, in order. */
  public List<CatalogChange> changes() {
    return changes;
  }

  public synchronized ListCatalogResponse list(ListCatalogRequest request) {
    ListCatalogResponse.Builder page = ListCatalogResponse.newBuilder();
    String start = request.getAfter().isEmpty() ? request.getPrefix() : request.getAfter() + "\0";
    for (Map.Entry<String, MessageLite> record : records.tailMap(start, true).entrySet()) {
      if (!record.getKey().startsWith(request.getPrefix())) {
        break;
      }
      if (page.getRowsCount() == request.getLimit()) {
        return page.setMore(true).build();
      }
      page.addRowsBuilder().setName(record.getKey()).setRecord(record.getValue().toByteString());
    }
    return page.build();
  }

  public synchronized CatalogChanged change(CatalogChange request) {
    changes.add(request);
    IdentityChange change = request.getIdentity();
    String tenant = change.getTenant();
    CatalogChanged.Builder answer = CatalogChanged.newBuilder();
    switch (change.getChangeCase()) {
      case CREATE_USER -> {
        UserRecord user =
            UserRecord.newBuilder()
                .setTenantId(tenants.get(tenant))
                .setUsername(change.getCreateUser().getUsername())
                .setPasswordHash(change.getCreateUser().getPasswordHash())
                .addAllRoles(change.getCreateUser().getRolesList())
                .setOneTimeUntilMs(
                    change.getCreateUser().getOneTime() ? clock.millis() + SESSION_MS : 0)
                .build();
        add(tenant, user);
        answer.setUser(user);
      }
      case UPDATE_USER -> answer.setUser(update(tenant, change.getUpdateUser()));
      case SET_PASSWORD -> {
        UserRecord user = user(tenant, change.getSetPassword().getUsername());
        UserRecord changed =
            user.toBuilder()
                .setPasswordHash(change.getSetPassword().getPasswordHash())
                .setOneTimeUntilMs(
                    change.getSetPassword().getOneTime() ? clock.millis() + SESSION_MS : 0)
                .build();
        add(tenant, changed);
        answer.setUser(changed);
      }
      case DELETE_USER -> {
        UserRecord user = user(tenant, change.getDeleteUser().getUsername());
        records.remove(CatalogKeys.user(user.getTenantId(), user.getUsername()));
        answer.setUser(user);
      }
      case START_SESSION -> answer.setSession(start(tenant, change.getStartSession()));
      case RENEW_SESSION -> renew(tenant, change.getRenewSession(), answer);
      case END_SESSIONS -> answer.setEnded(end(tenant, change.getEndSessions()));
      case CREATE_API_KEY -> answer.setApiKey(create(tenant, change.getCreateApiKey()));
      case DELETE_API_KEY -> {
        String name = CatalogKeys.apiKey(tenants.get(tenant), change.getDeleteApiKey().getKeyId());
        if (records.remove(name) == null) {
          throw refusal(ErrorCode.NOT_FOUND);
        }
      }
      case USE_API_KEY ->
          records.replaceAll((name, known) ->
              known instanceof ApiKeyRecord key
                      && key.getKeyId().equals(change.getUseApiKey().getKeyId())
                  ? key.toBuilder().setLastUsedAtMs(clock.millis()).build()
                  : known);
      case SHARE_SESSION, EXTEND_SESSION, SWITCH_SESSION, RESET_ADMIN, CHANGE_NOT_SET -> {}
    }
    return answer.build();
  }

  private UserRecord update(String tenant, UpdateUserRequest request) {
    UserRecord.Builder user = user(tenant, request.getUsername()).toBuilder();
    if (request.hasRoles()) {
      user.clearRoles().addAllRoles(request.getRoles().getNamesList());
    }
    if (request.hasDisabled()) {
      user.setDisabled(request.getDisabled());
    }
    add(tenant, user.build());
    return user.build();
  }

  private SessionRecord start(String tenant, StartSessionRequest request) {
    UserRecord user = user(tenant, request.getUsername());
    if (user.getOneTimeUntilMs() != 0) {
      throw refusal(ErrorCode.PASSWORD_CHANGE_NEEDED);
    }
    SessionRecord session =
        SessionRecord.newBuilder()
            .setSessionId(request.getSessionId())
            .setTenantId(user.getTenantId())
            .setUsername(user.getUsername())
            .setGeneration(1)
            .addAllRoles(user.getRolesList())
            .setCreatedAtMs(clock.millis())
            .setRenewedAtMs(clock.millis())
            .setEndsAtMs(clock.millis() + SESSION_MS)
            .build();
    put(session);
    return session;
  }

  private void renew(String tenant, RenewSessionRequest request, CatalogChanged.Builder answer) {
    UserRecord user = user(tenant, request.getUsername());
    String name =
        CatalogKeys.session(user.getTenantId(), user.getUsername(), request.getSessionId());
    SessionRecord known = (SessionRecord) records.get(name);
    if (user.getDisabled() || known == null || known.getEndsAtMs() <= clock.millis()) {
      throw refusal(ErrorCode.UNAUTHENTICATED);
    }
    if (known.getGeneration() != request.getGeneration()) {
      records.remove(name);
      return;
    }
    SessionRecord renewed =
        known.toBuilder()
            .setGeneration(known.getGeneration() + 1)
            .clearRoles()
            .addAllRoles(user.getRolesList())
            .build();
    put(renewed);
    answer.setSession(renewed);
  }

  private int end(String tenant, EndSessionsRequest request) {
    UserRecord user = user(tenant, request.getUsername());
    String prefix =
        CatalogKeys.session(user.getTenantId(), user.getUsername(), request.getSessionId());
    int before = records.size();
    records.keySet().removeIf(name -> name.startsWith(prefix));
    return before - records.size();
  }

  private ApiKeyRecord create(String tenant, CreateApiKeyRequest request) {
    UserRecord user = user(tenant, request.getUsername());
    ApiKeyRecord key =
        ApiKeyRecord.newBuilder()
            .setKeyId(request.getKeyId())
            .setTenantId(user.getTenantId())
            .setUsername(user.getUsername())
            .setName(request.getName())
            .setSecretHash(request.getSecretHash())
            .addAllRoles(request.getRolesList())
            .setExpiresAtMs(
                request.getLifetimeMs() == 0 ? 0 : clock.millis() + request.getLifetimeMs())
            .setGeneration(1)
            .build();
    records.put(CatalogKeys.apiKey(key.getTenantId(), key.getKeyId()), key);
    return key;
  }

  private void put(SessionRecord session) {
    records.put(
        CatalogKeys.session(session.getTenantId(), session.getUsername(), session.getSessionId()),
        session);
  }

  private static QuorateException refusal(ErrorCode code) {
    return new QuorateException(code, "says the fake");
  }
}
