package io.quorate.storage.control.admin.machine;

import io.quorate.internal.v1.ApiKeyRecord;
import io.quorate.internal.v1.IssuerRecord;
import io.quorate.internal.v1.MachineRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.time.Timestamps;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Lists what an intruder may have created to keep access, for an operator to review. Pure. */
record RecentCredentials(CatalogTransaction catalog) {
  private static final long RECENT_MS = TimeUnit.DAYS.toMillis(30);
  private static final int MAX_READ = 100_000;
  private static final int MAX_LISTED = 50;

  private record Credential(long atMs, String text) {}

  /** One line each, the newest first. */
  List<String> lines() {
    List<UserRecord> users = catalog.list(CatalogKeys.USERS, MAX_READ, UserRecord.parser());
    List<ApiKeyRecord> keys = catalog.list(CatalogKeys.API_KEYS, MAX_READ, ApiKeyRecord.parser());
    List<Credential> recent =
        Stream.of(users.stream().map(this::of), keys.stream().map(this::of), others())
            .flatMap(kind -> kind)
            .filter(credential -> credential.atMs() > catalog.nowMs() - RECENT_MS)
            .sorted(Comparator.comparingLong(Credential::atMs).reversed())
            .toList();
    List<String> lines = new ArrayList<>();
    recent.stream()
        .limit(MAX_LISTED)
        .forEach(each -> lines.add(Timestamps.of(each.atMs()) + "  " + each.text()));
    if (recent.size() > MAX_LISTED || users.size() == MAX_READ || keys.size() == MAX_READ) {
      lines.add("The audit log has further ones.");
    }
    // The catalog has no times for these.
    List<String> withAuthorities =
        catalog.tenants().stream()
            .filter(tenant -> tenant.getClientCasCount() + tenant.getSharedCasCount() > 0)
            .map(TenantRecord::getName)
            .toList();
    if (!withAuthorities.isEmpty()) {
      lines.add(
          "Tenants with client authorities of any age (%s): %s"
              .formatted(
                  withAuthorities.size(),
                  String.join(", ", withAuthorities.stream().limit(MAX_LISTED).toList())));
    }
    return lines;
  }

  private Credential of(UserRecord user) {
    return new Credential(
        Math.max(user.getCreatedAtMs(), user.getPasswordSetAtMs()),
        "%s %s/%s"
            .formatted(
                user.getPasswordSetAtMs() > user.getCreatedAtMs() ? "password of" : "user",
                tenant(user.getTenantId()),
                user.getUsername()));
  }

  private Credential of(ApiKeyRecord key) {
    return new Credential(
        key.getCreatedAtMs(),
        "API key %s of %s/%s"
            .formatted(key.getKeyId(), tenant(key.getTenantId()), key.getUsername()));
  }

  private Stream<Credential> others() {
    return Stream.concat(
        catalog.listWritten(CatalogKeys.ISSUERS, IssuerRecord.parser()).stream()
            .map(issuer -> new Credential(issuer.getCreatedAtMs(), "issuer " + issuer.getName())),
        catalog.listWritten(CatalogKeys.MACHINES, MachineRecord.parser()).stream()
            .map(each -> new Credential(each.getJoinedAtMs(), "machine " + each.getName())));
  }

  private String tenant(int tenantId) {
    return catalog.placement().find(tenantId).map(TenantRecord::getName).orElse("?");
  }
}
