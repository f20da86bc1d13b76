// Keeps the regions marked data-live current: fetches the same page again and replaces those that have changed.
// A page that is not current says since when. An error page that has the element "retrying" reloads when its cause has ended.
const PERIOD_MILLIS = 2000;
// A page counts as out of date after this time without a refresh, for example while a request hangs.
const STALE_MILLIS = 10000;
// Longer than a page takes that waits for the timeouts of several brokers.
const TIMEOUT_MILLIS = 60000;
// How long a text selection may keep its region from being replaced. It is long enough to copy the text.
const HOLD_MILLIS = 6000;
const banner = document.getElementById('stale');
const retrying = document.getElementById('retrying') !== null;
const regions = [...document.querySelectorAll('[data-live]')];
const shown = new Map();
let currentAt = Date.now();
let failed = false;
let heldSince = null;

// The browser tab remembers which folds are open, so they survive a refresh, a reload and a visit to another page.
function restoreFolds(region) {
    region.querySelectorAll('details[id]').forEach(fold => {
        const saved = sessionStorage.getItem(`fold ${fold.id}`);
        if (saved !== null) {
            fold.open = saved === 'true';
        }
    });
}

function saveFolds(region) {
    region.querySelectorAll('details[id]').forEach(fold => sessionStorage.setItem(`fold ${fold.id}`, fold.open));
}

function ask() {
    return fetch(location.href, {headers: {'X-Poll': '1'}, signal: AbortSignal.timeout(TIMEOUT_MILLIS)});
}

function identityOf(control) {
    return `${control.closest('[id]').id} ${control.tagName} ${control.getAttribute('href')}`;
}

// Keeps the scroll positions, the folds, and the link or button that the keyboard has reached.
function replace(region, fresh) {
    shown.set(region, fresh.innerHTML);
    const focused = region.contains(document.activeElement) ? identityOf(document.activeElement) : null;
    const scrolled = [...region.querySelectorAll('.scroll')].map(each => [each.scrollLeft, each.scrollTop]);
    saveFolds(region);
    restoreFolds(fresh);
    region.replaceChildren(...fresh.childNodes);
    region.querySelectorAll('.scroll').forEach((each, i) => each.scrollTo(...scrolled[i] ?? [0, 0]));
    [...region.querySelectorAll('a, button, summary, [tabindex]')]
        .find(control => identityOf(control) === focused)
        ?.focus({preventScroll: true});
}

function hasSelection(region) {
    const selection = getSelection();
    return !selection.isCollapsed && selection.containsNode(region, true);
}

async function refresh() {
    const answer = await ask();
    if (answer.redirected || answer.status === 403) { // the session has ended, or its right to this page
        location.reload();
        return;
    }
    if (!answer.ok) {
        throw new Error(`status ${answer.status}`);
    }
    const page = new DOMParser().parseFromString(await answer.text(), 'text/html');
    const mayHold = heldSince === null || Date.now() - heldSince < HOLD_MILLIS;
    let held = false;
    for (const region of regions) {
        const fresh = page.getElementById(region.id);
        if (fresh.innerHTML === shown.get(region)) {
            continue;
        }
        if (mayHold && hasSelection(region)) {
            held = true;
        } else {
            replace(region, fresh);
        }
    }
    heldSince = held ? heldSince ?? Date.now() : null;
    if (!held) {
        currentAt = Date.now();
        banner.textContent = page.getElementById('stale').textContent;
    }
    document.dispatchEvent(new Event('refreshed'));
}

function showAge() {
    const stale = failed || Date.now() - currentAt > STALE_MILLIS;
    banner.hidden = !stale;
    document.body.classList.toggle('stale', stale);
}

async function poll() {
    if (!document.hidden) {
        failed = await refresh().then(() => false, () => true);
        showAge();
    }
    setTimeout(poll, PERIOD_MILLIS);
}

async function retry() {
    const recovered = !document.hidden && await ask().then(answer => answer.status < 500, () => false);
    if (recovered) {
        location.reload();
    } else {
        setTimeout(retry, PERIOD_MILLIS);
    }
}

if (retrying) {
    setTimeout(retry, PERIOD_MILLIS);
} else if (regions.length > 0) {
    setInterval(showAge, PERIOD_MILLIS / 2);
    document.addEventListener('visibilitychange', showAge);
    regions.forEach(restoreFolds);
    addEventListener('pagehide', () => regions.forEach(saveFolds));
    setTimeout(poll, PERIOD_MILLIS);
}
