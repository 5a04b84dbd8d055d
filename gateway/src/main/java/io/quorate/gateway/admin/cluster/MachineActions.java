package io.quorate.gateway.admin.cluster;

import com.google.protobuf.ByteString;
import io.quorate.client.admin.MachineInfo;
import io.quorate.client.admin.MachineRequests.CreateMachineToken;
import io.quorate.client.admin.MachineRequests.ListMachineTokens;
import io.quorate.client.admin.MachineRequests.ListMachines;
import io.quorate.client.admin.MachineRequests.RemoveMachine;
import io.quorate.client.admin.MachineRequests.RevokeMachineToken;
import io.quorate.client.admin.MachineTokenInfo;
import io.quorate.gateway.admin.action.ActionRoutes;
import io.quorate.gateway.admin.action.ActionRoutes.Call;
import io.quorate.gateway.catalog.AuthorityCalls;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.internal.v1.AuthorityRequest;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.MachineChange;
import io.quorate.internal.v1.MachineChanged;
import io.quorate.internal.v1.MachineRecord;
import io.quorate.internal.v1.MachineToken;
import io.quorate.internal.v1.MachineTokenRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.machine.MachineTokens;
import io.quorate.model.secret.RandomBytes;
import io.quorate.proto.rpc.Methods;
import io.quorate.proto.time.TimeSpan;
import io.quorate.proto.time.Timestamps;
import io.vertx.core.Future;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Actions on machines and their tokens. One per event loop. */
public record MachineActions(
    CatalogClient client,
    AuthorityCalls authorities,
    InstantSource clusterTime,
    MachineDeparture departure) {
  /** Enough to survive the loss of two, and few enough for a token to be copied by hand. */
  private static final int GATEWAYS_IN_TOKEN = 3;

  public void mount(ActionRoutes routes) {
    routes.serve(
        CreateMachineToken.class,
        call ->
            authorities
                .call(Methods.MACHINES_AUTHORITY, AuthorityRequest.getDefaultInstance())
                .compose(authority -> createToken(call, authority.getPin())));
    routes.serve(
        ListMachineTokens.class,
        call ->
            client
                .all(CatalogKeys.MACHINE_TOKENS, MachineTokenRecord.parser())
                .map(all ->
                    all.stream()
                        .sorted(
                            Comparator.comparingLong(MachineTokenRecord::getExpiresAtMs).reversed())
                        .map(token -> info(token, null))
                        .toList()));
    routes.serve(
        RevokeMachineToken.class,
        call ->
            change(call, MachineChange.newBuilder().setRevokeToken(call.request().id()))
                .map(changed -> info(changed.getToken(), null)));
    routes.serve(
        ListMachines.class,
        call ->
            client
                .all(CatalogKeys.MACHINES, MachineRecord.parser())
                .map(all -> all.stream().map(MachineActions::info).toList()));
    routes.serve(
        RemoveMachine.class,
        call ->
            departure
                .prepare(List.of(call.request().machine()))
                .compose(down ->
                    change(
                        call,
                        MachineChange.newBuilder()
                            .setRemove(call.request().machine())
                            .addAllDownNodes(down)))
                .map(changed -> info(changed.getMachine())));
  }

  private Future<MachineTokenInfo> createToken(Call<CreateMachineToken> call, ByteString pin) {
    ByteString secret = ByteString.copyFrom(RandomBytes.of(MachineTokens.SECRET_BYTES));
    String role = call.request().role();
    String ttl = call.request().ttl();
    MachineChange.Builder change = MachineChange.newBuilder();
    change
        .getCreateTokenBuilder()
        .setDigest(MachineTokens.digest(secret))
        .setSignsIn(!call.caller().hasApiKey())
        .setTtlMs(ttl == null ? 0 : TimeSpan.parseMs(ttl).orElseThrow())
        .getGrantBuilder()
        .setNode(role != null && !role.equals("gateway"))
        .setGateway(role != null && !role.equals("node"))
        .setReplaces(Objects.requireNonNullElse(call.request().replaces(), ""));
    return change(call, change)
        .map(created ->
            info(
                created.getToken(),
                MachineTokens.format(
                    MachineToken.newBuilder()
                        .setSecret(secret)
                        .setPin(pin)
                        .setGrant(created.getToken().getGrant())
                        .addAllGateways(
                            created.getGatewaysList().stream().limit(GATEWAYS_IN_TOKEN).toList())
                        .build())));
  }

  private Future<MachineChanged> change(Call<?> call, MachineChange.Builder change) {
    return client
        .change(call.actor(), CatalogChange.newBuilder().setMachine(change))
        .map(CatalogChanged::getMachine);
  }

  private MachineTokenInfo info(MachineTokenRecord token, @Nullable String text) {
    return new MachineTokenInfo(
        MachineTokens.id(token.getDigest()),
        text,
        MachineTokens.role(token.getGrant()),
        state(token),
        orNull(token.getUsedBy().isEmpty() ? token.getGrant().getReplaces() : token.getUsedBy()),
        token.getCreator(),
        Timestamps.of(token.getExpiresAtMs()));
  }

  private static MachineInfo info(MachineRecord machine) {
    return new MachineInfo(
        machine.getName(),
        orNull(machine.getNodeAddress()),
        orNull(machine.getGatewayAddress()),
        Timestamps.of(machine.getJoinedAtMs()),
        Timestamps.of(machine.getCertificatesExpireAtMs()));
  }

  private String state(MachineTokenRecord token) {
    if (!token.getUsedBy().isEmpty()) {
      return "used";
    } else if (token.getRevoked()) {
      return "revoked";
    }
    return token.getExpiresAtMs() <= clusterTime.millis() ? "expired" : "unused";
  }

  private static @Nullable String orNull(String text) {
    return text.isEmpty() ? null : text;
  }
}
