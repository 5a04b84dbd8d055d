package io.quorate.gateway.issuer;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.util.Optional;
import java.util.Set;

/** Where an issuer's discovery document and key set are fetched. One per event loop. */
sealed interface IssuerDocuments {
  String DISCOVERY = ".well-known/openid-configuration";

  Future<JsonObject> discovery();

  Future<JsonObject> keySet(String jwksUri);

  /** Documents that anybody may read, at the URLs that the issuer names. */
  record AtIssuer(GuardedFetch fetch, String url) implements IssuerDocuments {
    @Override
    public Future<JsonObject> discovery() {
      return fetch.get(url + (url.endsWith("/") ? "" : "/") + DISCOVERY);
    }

    @Override
    public Future<JsonObject> keySet(String jwksUri) {
      return fetch.get(jwksUri);
    }
  }

  /**
   * The documents of a Kubernetes API server, which by default only service accounts may read. The
   * gateway's token goes to two fixed paths of the configured server. Other issuers get neither
   * that token, nor access to that server, nor the trust in its CA.
   */
  record AtApiServer(Vertx vertx, GuardedFetch fetch, KubernetesIssuer issuer)
      implements IssuerDocuments {
    static AtApiServer of(Vertx vertx, KubernetesIssuer issuer) {
      IssuerAccess access =
          new IssuerAccess(
              Set.of(issuer.apiServer().toString()),
              true,
              Optional.of(issuer.authority()),
              Optional.empty(),
              Optional.empty());
      return new AtApiServer(vertx, new GuardedFetch(vertx, access), issuer);
    }

    @Override
    public Future<JsonObject> discovery() {
      return get(DISCOVERY);
    }

    /** Ignores the URI: it has the server's external address, which pods may not reach. */
    @Override
    public Future<JsonObject> keySet(String jwksUri) {
      return get("openid/v1/jwks");
    }

    private Future<JsonObject> get(String path) {
      String url = "https://" + issuer.apiServer() + "/" + path;
      return vertx
          .fileSystem()
          .readFile(issuer.tokenFile().toString())
          .compose(token -> fetch.get(url, token.toString().strip()));
    }
  }
}
