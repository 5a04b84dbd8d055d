/**
 * The cluster's health as one round of status requests shows it. Gateways and the controller both
 * judge it here.
 */
@NullMarked
package io.quorate.model.health;

import org.jspecify.annotations.NullMarked;
