package io.quorate.client.admin;

/** The connections or the watches of a gateway. */
public record GatewayUsage(
    long open, long limit, @Schema("How many more it admits; 0 while it is draining") long room) {}
