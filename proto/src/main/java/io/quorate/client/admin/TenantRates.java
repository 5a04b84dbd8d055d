package io.quorate.client.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * A tenant's rate and concurrency limits, across all gateways. Limits that are not set default to
 * the gateways' configuration.
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record TenantRates(
    @Schema(minimum = 1, maximum = 1L << 50, clearable = true) @Nullable Long requestsPerSecond,
    @Schema(
            value = "Request and response bodies together",
            minimum = 1,
            maximum = 1L << 50,
            clearable = true)
        @Nullable Long bytesPerSecond,
    @Schema(minimum = 1, clearable = true) @Nullable Integer connections,
    @Schema(minimum = 1, clearable = true) @Nullable Integer watches,
    @Schema(value = "Leases per group; null: 100,000", minimum = 1, clearable = true)
        @Nullable Integer leases) {}
