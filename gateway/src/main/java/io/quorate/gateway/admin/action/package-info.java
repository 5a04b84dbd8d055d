/**
 * Turns the declaration of an admin action into a route, with its authorization and its audit line.
 */
package io.quorate.gateway.admin.action;
