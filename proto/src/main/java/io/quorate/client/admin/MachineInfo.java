package io.quorate.client.admin;

import org.jspecify.annotations.Nullable;

/** A machine whose certificates the cluster renews. */
public record MachineInfo(
    String name,
    @Schema("The address of its storage node, if it has one") @Nullable String node,
    @Schema("The address of its gateway, if it has one") @Nullable String gateway,
    @Schema(format = "date-time") String joinedAt,
    @Schema(
            value = "The end of the last certificates that the cluster has issued to it",
            format = "date-time")
        String certificatesExpireAt) {}
