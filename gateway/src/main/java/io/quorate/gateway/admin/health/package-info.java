/** Polls the nodes, and assesses the cluster's health as findings with remedies. */
package io.quorate.gateway.admin.health;
