/** Tests of etcd's API: with real clients, and against etcd itself. */
package io.quorate.system.etcd;
