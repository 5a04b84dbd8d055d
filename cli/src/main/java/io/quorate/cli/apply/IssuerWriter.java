package io.quorate.cli.apply;

import io.quorate.cli.apply.IssuerDifference.Batch;
import io.quorate.client.Admin;
import io.quorate.client.admin.AdminRequest;
import io.quorate.client.admin.IssuerInfo;
import io.quorate.client.admin.IssuerRequests.DeleteIssuer;
import io.quorate.client.admin.IssuerRequests.PutIssuer;
import io.quorate.client.admin.IssuerRequests.UpdateIssuer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Sends the differences of one issuer. The first request is conditional on the state that the plan
 * has seen, and each further one on the result of the one before. Not thread-safe.
 */
final class IssuerWriter {
  private final Admin admin;
  private final GrantedTenants tenants;
  private final String name;

  /** Null while the issuer does not exist. */
  private @Nullable String etag;

  IssuerWriter(Admin admin, GrantedTenants tenants, String name, @Nullable String etag) {
    this.admin = admin;
    this.tenants = tenants;
    this.name = name;
    this.etag = etag;
  }

  /** Lets the cluster check a difference, and returns its warning about the resulting issuer. */
  Optional<String> check(IssuerDifference difference, IssuerDefinition wanted) {
    String warning = null;
    for (Batch batch : difference.batches()) {
      warning =
          admin
              .call(request(wanted, new Batch(batch.removed(), true, batch.added()), true))
              .warning();
    }
    return Optional.ofNullable(warning);
  }

  void write(IssuerDifference difference) {
    IssuerDefinition wanted = difference.after();
    if (wanted == null) {
      var _ = admin.call(new DeleteIssuer(name, etag));
      return;
    }
    for (Batch batch : difference.batches()) {
      tenants.requireSame(batch.added());
      etag = admin.call(request(wanted, batch, false)).etag();
    }
  }

  private AdminRequest<IssuerInfo> request(IssuerDefinition wanted, Batch batch, boolean dryRun) {
    if (etag == null) {
      return new PutIssuer(
          name,
          wanted.url(),
          wanted.audience(),
          wanted.usernameClaim(),
          batch.added(),
          wanted.singleSignOn(),
          wanted.scopes(),
          dryRun,
          null,
          "*");
    }
    boolean sets = batch.hasSettings();
    return new UpdateIssuer(
        name,
        sets ? wanted.url() : null,
        sets ? wanted.audience() : null,
        sets ? wanted.usernameClaim() : null,
        sets ? Boolean.valueOf(wanted.singleSignOn()) : null,
        sets ? wanted.scopes() : null,
        batch.removed(),
        batch.added(),
        dryRun,
        etag);
  }
}
