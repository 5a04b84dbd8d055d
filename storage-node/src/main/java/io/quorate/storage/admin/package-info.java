/**
 * Administrative changes of the catalog: each is planned here from the records that it reads,
 * together with its audit line. Pure.
 */
package io.quorate.storage.admin;
