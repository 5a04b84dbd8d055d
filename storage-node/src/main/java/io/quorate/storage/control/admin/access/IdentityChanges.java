package io.quorate.storage.control.admin.access;

import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.IdentityChange;
import io.quorate.storage.control.admin.transaction.AdminErrors;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;

/** Dispatches changes of users, sessions and API keys. Pure. */
public final class IdentityChanges {
  private IdentityChanges() {}

  public static void apply(
      IdentityChange change, CatalogTransaction catalog, CatalogChanged.Builder answer) {
    Identity identity = new Identity(change.getTenant(), change.getTenantId(), catalog);
    RevocationList.prune(catalog);
    switch (change.getChangeCase()) {
      case CREATE_USER -> answer.setUser(UserChanges.create(identity, change.getCreateUser()));
      case UPDATE_USER -> answer.setUser(UserChanges.update(identity, change.getUpdateUser()));
      case SET_PASSWORD ->
          answer.setUser(UserChanges.setPassword(identity, change.getSetPassword()));
      case RESET_ADMIN -> answer.setUser(UserChanges.resetAdmin(identity, change.getResetAdmin()));
      case DELETE_USER -> answer.setUser(UserChanges.delete(identity, change.getDeleteUser()));
      case START_SESSION -> answer.setSession(Sessions.start(identity, change.getStartSession()));
      case RENEW_SESSION ->
          Sessions.renew(identity, change.getRenewSession()).ifPresent(answer::setSession);
      case SHARE_SESSION ->
          answer.setSession(SlidingSessions.share(identity, change.getShareSession()));
      case EXTEND_SESSION ->
          answer.setSession(SlidingSessions.extend(identity, change.getExtendSession()));
      case SWITCH_SESSION ->
          answer.setSession(SessionSwitches.start(identity, change.getSwitchSession()));
      case END_SESSIONS -> answer.setEnded(Sessions.end(identity, change.getEndSessions()));
      case CREATE_API_KEY -> answer.setApiKey(ApiKeys.create(identity, change.getCreateApiKey()));
      case DELETE_API_KEY -> answer.setApiKey(ApiKeys.delete(identity, change.getDeleteApiKey()));
      case USE_API_KEY -> answer.setApiKey(ApiKeys.use(identity, change.getUseApiKey()));
      case CHANGE_NOT_SET -> throw AdminErrors.unknownChange();
    }
  }
}
