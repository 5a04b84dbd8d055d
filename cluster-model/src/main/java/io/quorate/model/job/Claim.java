package io.quorate.model.job;

import io.quorate.internal.v1.JobSummary;
import io.quorate.internal.v1.RevertScope;
import io.quorate.internal.v1.TenantRecord;
import java.util.HexFormat;

/**
 * A use of a resource, which a running job holds or a change wants.
 *
 * @param resource a path such as {@code group/g1/}, which includes all paths that begin with it
 * @param name of the resource in errors
 */
public record Claim(Use use, String resource, String name) {
  private static final String TENANTS = "tenant/";

  public static Claim cluster(Use use) {
    return new Claim(use, "", "the cluster");
  }

  /** A claim on a tenant's keys. The tenant {@code system} stands for all tenants. */
  public static Claim tenant(Use use, TenantRecord tenant) {
    return (tenant.getShards() == 0 ? allTenants(use) : tenant(use, tenant.getTenantId()))
        .named(tenant.getName());
  }

  public static Claim tenant(Use use, int tenantId) {
    return new Claim(use, TENANTS + tenantId + "/", "a tenant");
  }

  public static Claim allTenants(Use use) {
    return new Claim(use, TENANTS, "all tenants");
  }

  /** A claim on one key or on a prefix. */
  public static Claim keys(Use use, RevertScope scope) {
    String keys = HexFormat.of().formatHex(scope.getKeys().toByteArray());
    String tenant = tenant(use, scope.getTenantId()).resource;
    return new Claim(use, tenant + keys + (scope.getOneKey() ? "/" : ""), "some keys");
  }

  public static Claim group(Use use, String groupId) {
    return new Claim(use, "group/" + groupId + "/", groupId);
  }

  public static Claim node(Use use, String nodeId) {
    return new Claim(use, "node/" + nodeId + "/", nodeId);
  }

  /** This claim as a job stores it in its summary. */
  public JobSummary.Claim stored() {
    return JobSummary.Claim.newBuilder()
        .setUse(use.name())
        .setResource(resource)
        .setName(name)
        .build();
  }

  Claim named(String other) {
    return new Claim(use, resource, other);
  }

  boolean includes(Claim other) {
    return other.resource.startsWith(resource);
  }
}
