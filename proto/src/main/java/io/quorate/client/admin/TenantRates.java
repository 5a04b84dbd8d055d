package io.quorate.client.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * What a tenant may do at a time, over all gateways together. What it has no limit of its own for
 * is as the gateways' configuration says.
 */
public record TenantRates(
    @Schema(minimum = 1, maximum = 1L << 50, clearable = true)
        @JsonInclude(JsonInclude.Include.NON_NULL)
        @Nullable Long requestsPerSecond,
    @Schema(
            value = "Request and response bodies together",
            minimum = 1,
            maximum = 1L << 50,
            clearable = true)
        @JsonInclude(JsonInclude.Include.NON_NULL)
        @Nullable Long bytesPerSecond,
    @Schema(minimum = 1, clearable = true) @JsonInclude(JsonInclude.Include.NON_NULL)
        @Nullable Integer connections,
    @Schema(minimum = 1, clearable = true) @JsonInclude(JsonInclude.Include.NON_NULL)
        @Nullable Integer watches,
    @Schema(value = "Leases per group; null: 100,000", minimum = 1, clearable = true)
        @JsonInclude(JsonInclude.Include.NON_NULL)
        @Nullable Integer leases) {}
