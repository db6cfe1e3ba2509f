"""Simulated participants in browsers, who know only their card's URL and their Chinese page.

They know their card's address and what their page says, in Chinese, and nothing else.
"""

import asyncio
import os
import re
from collections.abc import Awaitable, Callable
from contextlib import suppress
from dataclasses import dataclass, field

from playwright.async_api import Browser, Error, Page

from lab.core.wait import deliberate_sleep_async, wait_until_async

PHONE = {"width": 390, "height": 844}
TIMEOUT_MS = 600_000  # milliseconds, for what others do; a click waits for GLANCE
GLANCE = 30_000
SEEN = "main > section:is(#sign, #inject, #notice, #patient, #enter, #feedback)"
READ = "sections => Object.fromEntries(sections.map(one => [one.id, one.innerText.trim()]))"


async def scan(browser: Browser, address: str, viewport: dict[str, int] = PHONE) -> Page:
    """Open a card's URL as a phone that has accepted the certificate."""
    page = await browser.new_page(viewport=viewport, ignore_https_errors=True, locale="zh-CN")
    page.set_default_timeout(TIMEOUT_MS)
    await visit(page, address)
    return page


async def visit(page: Page, address: str) -> None:
    """Load a page, retrying when Chromium aborts because a starting lab changed the networks."""
    await wait_until_async(lambda: page.goto(address), 300, "the page", interval=1)
    await wait_until_async(lambda: _loaded(page), 300, "its script", interval=1)


async def _loaded(page: Page) -> bool:
    return await page.evaluate("typeof refresh === 'function'") or not await page.reload()


async def press(page: Page, name: str, within: str = "main") -> None:
    """Press a button, retrying if the tap is lost."""
    for last in (False, False, True):
        with suppress(*([] if last else [Error])):
            button = page.locator(within).get_by_role("button", name=name, exact=True).first
            await button.wait_for()
            async with page.expect_response(lambda response: response.request.method == "POST", timeout=4 * GLANCE):
                await button.click()
            return


async def picture(page: Page, name: str) -> None:
    """Save a screenshot in the folder LAB_PICTURES, if set."""
    folder = os.environ.get("LAB_PICTURES")
    if folder and not os.path.exists(path := f"{folder}/exercise-{name}.png"):
        await page.screenshot(path=path, timeout=60_000)


async def give_feedback(page: Page) -> None:
    await page.get_by_label("一条做得好的").fill("通知及时")
    await page.get_by_label("一条需要改进的").fill("手工单不好找")
    await press(page, "提交", "#feedback")
    await page.get_by_text("您的反馈已记录").wait_for()


@dataclass
class Person:
    """A simulated participant at a desk.

    thinking: seconds between two looks. mishap: happens once, instead of sending a form. entries: what they enter of
    the forms that they wrote.
    """

    browser: Browser
    address: str
    name: str
    thinking: float = 4
    mishap: Callable[[Person, Callable[[], Awaitable[None]]], Awaitable[None]] | None = None
    entries: Callable[[list[str]], list[str]] = list
    written: list[str] = field(default_factory=list)
    served_without_form: bool = False
    page: Page = field(init=False)
    _left: list[str] | None = None

    async def work(self) -> None:
        """Work at the desk until feedback is submitted."""
        self.page = await scan(self.browser, self.address)
        while True:
            await deliberate_sleep_async(self.thinking)
            self.page.set_default_timeout(GLANCE)
            try:
                if await self._look(await self.page.locator(SEEN).evaluate_all(READ)):
                    return
            except Error as error:  # the page changed under their fingers
                print(self.name, str(error).splitlines()[0])

    async def _look(self, seen: dict[str, str]) -> bool:
        page, patient = self.page, seen["patient"]
        if seen["sign"]:
            await page.get_by_label("您的姓名").fill(self.name)
            await press(page, "签到")
        elif seen["notice"]:
            await picture(page, "notice")
            await press(page, "收到")
        elif seen["inject"]:
            await page.get_by_label("您如何答复").fill("登记信息，对账后处理")
            await press(page, "提交", "#inject")
        elif step := re.search("请在下方“(.+)”中填写", patient):
            await self._serve(step[1])
        elif "系统没有应答" in patient:
            await self._report()
        elif "纸质" in patient or "做好解释" in patient:
            await self._write()
        elif "没有患者在等候" in patient:
            return await self._afterwards(seen)
        return False

    async def _serve(self, step: str) -> None:
        page = self.page
        labels, values = [await page.locator(f"#patient {tag}").all_inner_texts() for tag in ("dt", "dd")]
        form = page.frame_locator("iframe").get_by_role("form", name=step)
        if await form.get_by_role("button").inner_text() != "再次提交":
            for label, value in zip(labels, values, strict=True):
                entry = form.get_by_label(re.compile(rf"{re.escape(label)}(?!\d)"))  # line 1, and not 10 to 19
                await (entry.fill(value) if await entry.get_attribute("type") else entry.select_option(label=value))

        async def send() -> None:
            await form.get_by_role("button").click()
            await form.locator("button:enabled").wait_for(timeout=30_000)

        mishap = self.mishap
        await picture(page, await page.locator("iframe").get_attribute("name") or "")
        await (mishap(self, send) if mishap else send())
        self.mishap = None
        if not mishap and "系统没有回答" in await form.inner_text():
            await self._report()
        await self.page.evaluate("refresh()")  # a person is slower than the page

    async def _report(self) -> None:
        await self.page.evaluate("tendFrame()")  # the error makes the frame higher, which moves the button
        if await self.page.locator("#report button").count():  # not after the recovery
            await press(self.page, "向信息中心报告故障")

    async def _write(self) -> None:
        entry = self.page.locator("#patient input[name=said]")
        if not await entry.count():
            await press(self.page, "已处理")
            self.served_without_form = True
        elif len(self.written) < 2:
            first = await entry.get_attribute("placeholder") or ""
            await entry.fill(number := f"{first[:-1]}{len(self.written) + 1}")
            await picture(self.page, "paper")
            await press(self.page, "已填好")
            self.written.append(number)
            await self.page.evaluate("refresh()")

    async def _afterwards(self, seen: dict[str, str]) -> bool:
        self._left = self.entries(self.written) if self._left is None else self._left
        if self._left:
            await self.page.get_by_label("要补录的手工单编号").fill(self._left[0])
            await press(self.page, "补录")
            await self.page.get_by_text(f"补录 {self._left.pop(0)}").wait_for()
        elif "已记录" not in seen["feedback"]:
            await give_feedback(self.page)
        return "已记录" in seen["feedback"]


async def closes_the_window(person: Person, send: Callable[[], Awaitable[None]]) -> None:
    """Close the window with the form filled in. The browser's history leads back without the card."""
    context, address = person.page.context, person.page.url
    cookies = await context.cookies()
    await context.close()
    person.page = await person.browser.new_page(viewport=PHONE, ignore_https_errors=True)
    await person.page.context.add_cookies([cookie for cookie in cookies if cookie["expires"] > 0])  # as after a restart
    await visit(person.page, address)


async def scans_twice(person: Person, send: Callable[[], Awaitable[None]]) -> None:
    """Scan the card again while the first page stays open."""
    await send()
    person.page = await scan(person.browser, person.address)


async def loses_the_network(person: Person, send: Callable[[], Awaitable[None]]) -> None:
    """Drop the response, so that the operation is done but the page does not know."""
    page, lost = person.page, asyncio.Event()

    async def swallow(route) -> None:
        await route.fetch()
        await page.context.set_offline(True)
        await route.abort()
        lost.set()

    await page.route("**/api/**", swallow, times=1)
    await send()
    await lost.wait()
    await page.get_by_text("连不上演练服务器").wait_for(timeout=TIMEOUT_MS)
    await picture(page, "offline")
    await page.context.set_offline(False)
    await send()
