package io.quorate.cli.context;

import java.util.concurrent.Callable;

/** A command that sends requests to a gateway. */
public abstract class GatewayCommand extends GatewayOptions implements Callable<Integer> {}
