package io.epona.directory;

import com.unboundid.ldap.sdk.LDAPConnection;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.LDAPResult;
import com.unboundid.ldap.sdk.ResultCode;
import com.unboundid.ldap.sdk.SimpleBindRequest;
import com.unboundid.ldap.sdk.controls.PasswordExpiredControl;
import com.unboundid.ldap.sdk.experimental.DraftBeheraLDAPPasswordPolicy10RequestControl;
import com.unboundid.ldap.sdk.experimental.DraftBeheraLDAPPasswordPolicy10ResponseControl;
import io.epona.broker.users.LoginRefusedException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Verifies a password by binding as the user. A bind with a password that must be changed succeeds on most servers, so
 * that the user can change it; only a response control tells it from a login.
 */
final class UserBind {
    private static final String MUST_CHANGE = "password must be changed";
    private static final String EXPIRED = "password has expired";
    private static final String LOCKED = "account is locked";

    /** The results with which servers reject a wrong password, or a locked or disabled account. */
    private static final Set<ResultCode> REFUSALS = Set.of(
            ResultCode.INVALID_CREDENTIALS,
            ResultCode.INAPPROPRIATE_AUTHENTICATION,
            ResultCode.CONSTRAINT_VIOLATION,
            ResultCode.UNWILLING_TO_PERFORM);

    /** Active Directory has no such control, and puts a Windows error code into its diagnostic message. */
    private static final Pattern SUB_CODE = Pattern.compile("\\bdata (\\p{XDigit}+)\\b");

    private static final Map<String, String> SUB_CODES = Map.of(
            "530", "login is not permitted at this time",
            "531", "login is not permitted from this host",
            "532", EXPIRED,
            "533", "account is disabled",
            "701", "account has expired",
            "773", MUST_CHANGE,
            "775", LOCKED);

    private UserBind() {}

    /** The library refuses an empty password itself. */
    static void run(LDAPConnection connection, String dn, String password) throws LDAPException, LoginRefusedException {
        LDAPResult result;
        try {
            result = connection.bind(
                    new SimpleBindRequest(dn, password, new DraftBeheraLDAPPasswordPolicy10RequestControl()));
        } catch (LDAPException e) {
            if (!REFUSALS.contains(e.getResultCode())) {
                throw e;
            }
            result = e.toLDAPResult();
        }
        Optional<String> objection = objectionIn(result);
        if (objection.isPresent() || !result.getResultCode().equals(ResultCode.SUCCESS)) {
            throw new LoginRefusedException("LDAP bind failed: "
                    + objection.orElse(result.getResultCode().getName()));
        }
    }

    private static Optional<String> objectionIn(LDAPResult result) throws LDAPException {
        var policy = DraftBeheraLDAPPasswordPolicy10ResponseControl.get(result);
        if (policy != null && policy.getErrorType() != null) {
            return Optional.of(
                    switch (policy.getErrorType()) {
                        case CHANGE_AFTER_RESET -> MUST_CHANGE;
                        case PASSWORD_EXPIRED -> EXPIRED;
                        case ACCOUNT_LOCKED -> LOCKED;
                        default -> policy.getErrorType().getName();
                    });
        } else if (result.hasResponseControl(PasswordExpiredControl.PASSWORD_EXPIRED_OID)) {
            return Optional.of(MUST_CHANGE);
        }
        Matcher subCode = SUB_CODE.matcher(Objects.toString(result.getDiagnosticMessage(), ""));
        return subCode.find() ? Optional.ofNullable(SUB_CODES.get(subCode.group(1))) : Optional.empty();
    }
}
