package io.epona.directory;

import com.unboundid.asn1.ASN1OctetString;
import com.unboundid.ldap.sdk.DN;
import com.unboundid.ldap.sdk.Filter;
import com.unboundid.ldap.sdk.LDAPConnection;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.LDAPSearchException;
import com.unboundid.ldap.sdk.ResultCode;
import com.unboundid.ldap.sdk.SearchRequest;
import com.unboundid.ldap.sdk.SearchResult;
import com.unboundid.ldap.sdk.SearchResultEntry;
import com.unboundid.ldap.sdk.SearchScope;
import com.unboundid.ldap.sdk.controls.SimplePagedResultsControl;
import io.epona.logging.AsyncLogger;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds all groups of a user, or fails. It reads no attributes, so Active Directory's limit on the values of
 * {@code member} and {@code memberOf} (range retrieval) does not apply. Thread-safe.
 */
final class GroupSearch {
    private static final AsyncLogger LOGGER = AsyncLogger.of(GroupSearch.class);
    private static final int GROUP_LIMIT = 10_000;

    /** Small, because OpenLDAP rejects a page above its limit instead of shortening it. */
    private static final int PAGE_SIZE = 100;

    private static final int PAGE_LIMIT = 1_000;
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{(dn|user)}");

    private final DN base;
    private final String filter;
    private final AtomicBoolean hasReportedReferral = new AtomicBoolean();

    /** @param filter has passed {@link #checkFilter} */
    GroupSearch(DN base, String filter) {
        this.base = base;
        this.filter = filter;
    }

    /** @throws IllegalArgumentException if the filter is invalid */
    static void checkFilter(String filter) {
        if (!PLACEHOLDER.matcher(filter).find()) {
            throw new IllegalArgumentException("LDAP group filter needs {dn} or {user}: filter=" + filter);
        }
        LdapSyntax.filter("groupFilter", filter);
    }

    /** Returns the names of the groups by their DNs. */
    Map<String, String> run(LDAPConnection connection, String userDn, String user) throws LDAPException {
        Filter ofUser = Filter.create(PLACEHOLDER
                .matcher(filter)
                .replaceAll(match -> Matcher.quoteReplacement(
                        Filter.encodeValue(match.group(1).equals("dn") ? userDn : user))));
        SearchRequest request =
                new SearchRequest(base.toString(), SearchScope.SUB, ofUser, SearchRequest.NO_ATTRIBUTES);
        request.setSizeLimit(GROUP_LIMIT + 1);
        Map<String, String> groups = new HashMap<>();
        try {
            // A server may forbid paging, so only a result that needs it is paged.
            add(connection.search(request), groups);
        } catch (LDAPSearchException e) {
            if (!isOverLimit(e)) {
                throw e;
            }
            readPages(connection, request, groups, user);
        }
        if (groups.size() > GROUP_LIMIT) {
            throw new LDAPException(
                    ResultCode.SIZE_LIMIT_EXCEEDED, "user has too many groups: user=" + user + " limit=" + GROUP_LIMIT);
        }
        return groups;
    }

    private static boolean isOverLimit(LDAPSearchException e) {
        return e.getResultCode().equals(ResultCode.SIZE_LIMIT_EXCEEDED)
                || e.getResultCode().equals(ResultCode.ADMIN_LIMIT_EXCEEDED);
    }

    private void readPages(LDAPConnection connection, SearchRequest request, Map<String, String> groups, String user)
            throws LDAPException {
        ASN1OctetString cookie = null;
        for (int page = 0; page < PAGE_LIMIT; page++) {
            request.setControls(new SimplePagedResultsControl(PAGE_SIZE, cookie, false));
            SearchResult result = searchPage(connection, request, user);
            add(result, groups);
            SimplePagedResultsControl paging = SimplePagedResultsControl.get(result);
            if (paging == null || !paging.moreResultsToReturn() || groups.size() > GROUP_LIMIT) {
                return;
            }
            cookie = paging.getCookie();
        }
        throw new LDAPException(
                ResultCode.SIZE_LIMIT_EXCEEDED,
                "group search has too many pages: user=" + user + " limit=" + PAGE_LIMIT);
    }

    private static SearchResult searchPage(LDAPConnection connection, SearchRequest request, String user)
            throws LDAPException {
        try {
            return connection.search(request);
        } catch (LDAPSearchException e) {
            throw isOverLimit(e)
                    ? new LDAPException(
                            e.getResultCode(),
                            "server does not return all groups, raise its limit for paged searches: user=" + user)
                    : e;
        }
    }

    private void add(SearchResult result, Map<String, String> groups) throws LDAPException {
        for (SearchResultEntry group : result.getSearchEntries()) {
            groups.put(group.getDN(), group.getRDN().getAttributeValues()[0]);
        }
        // Not an error: Active Directory returns referrals for every search from the root of a domain.
        if (result.getReferenceCount() > 0 && !hasReportedReferral.getAndSet(true)) {
            LOGGER.warn(
                    "LDAP referral is not followed, so groups behind it grant no roles: groupBase={} referral={}",
                    base.toString(),
                    result.getSearchReferences().getFirst().getReferralURLs()[0]);
        }
    }
}
