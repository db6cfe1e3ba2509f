"""The people who lead an exercise, each on a page of their own: instructor, command group, centre and observers."""

import asyncio
import re
import subprocess
import sys
from collections.abc import Awaitable, Sequence
from dataclasses import dataclass

from playwright.async_api import Browser, Page

from lab.core.wait import deliberate_sleep_async, wait_until_async
from tests.replica.exercise_people import Person, give_feedback, picture, press, scan

OPEN = "lab-emergency declare --by Zhao && lab-emergency open && systemctl start ce@00 ce@01 haproxy"
TIMEOUT_S = 600.0  # seconds, for all desks


@dataclass(frozen=True)
class Leaders:
    """The simulated leaders of an exercise; the methods are its phases, in order."""

    instructor: Page
    command: Page
    centre: Page
    observer: Page
    screen: Page

    @classmethod
    async def join(cls, browser: Browser, cards: dict[str, str]) -> Leaders:
        names = ("instructor-1", "command-1", "information-centre-1", "observer-1", "observer-2")
        instructor, command, centre, observer, _ = [await scan(browser, cards[name]) for name in names]
        screen = await scan(browser, cards["screen-1"], {"width": 1366, "height": 768})
        instructor.on("dialog", lambda dialog: dialog.accept())
        return cls(instructor, command, centre, observer, screen)

    async def begin(self, desks: Sequence[Person]) -> None:
        async def all_serve() -> bool:
            served = re.findall(r"已接诊 (\d+) 人", await self.screen.inner_text("#seats"))
            return not any(desk.mishap for desk in desks) and len(served) == len(desks) and min(map(int, served)) >= 1

        await press(self.instructor, "开始演练")
        await wait_until_async(all_serve, TIMEOUT_S, "every desk to serve", interval=1)

    async def level_two(self) -> None:
        await self._strike("磁盘阵列损坏，今天修不好，建议二级")
        await picture(self.command, "command")
        await self._declare("宣布二级响应", "主系统今天无法修复")
        await self.centre.get_by_text("请启用应急服务器").wait_for()
        await picture(self.centre, "centre")
        shell = [sys.executable, "-m", "lab.cli", "shell", "emergency-server", "bash", "-c", OPEN]
        await asyncio.to_thread(subprocess.run, shell, check=True, stdin=subprocess.DEVNULL)
        await press(self.centre, "已开放，通知各窗口")
        await self.instructor.get_by_text("正按预案应急作业").wait_for()
        await self.instructor.locator("#seats .untold").first.wait_for(state="detached")
        for inject in ("患者发火", "重复缴费"):
            await press(self.instructor, inject)
        await self.instructor.locator("#answers p").nth(1).wait_for()
        await press(self.observer, "是")
        await press(self.observer, "否", "#sheet-registration")
        await deliberate_sleep_async(30)  # patients on the emergency server
        for name in ("observer", "instructor", "screen"):
            await picture(getattr(self, name), name)

    async def level_one(self, desks: Sequence[Person]) -> None:
        async def all_have_written() -> bool:
            return all(len(desk.written) == 2 or desk.served_without_form for desk in desks)

        await self._strike("主干网络中断，建议一级")
        await self._declare("宣布一级响应", "应急服务器也连不上")
        await wait_until_async(all_have_written, TIMEOUT_S, "two forms at every desk", interval=1)

    async def end(self, working: Sequence[Awaitable[None]]) -> None:
        await self._declare("宣布响应结束", "厂商已到场")
        await give_feedback(self.command)
        await asyncio.gather(*working)
        await self.screen.get_by_text("G01000001").wait_for()
        await picture(self.screen, "results")
        await press(self.instructor, "结束演练")
        await self.screen.locator("body[data-closed]").get_by_text("F06000002").first.wait_for()

    async def _declare(self, what: str, why: str) -> None:
        await self.command.get_by_label("决策人").fill("王院长")
        await self.command.get_by_label("依据").fill(why)
        await press(self.command, what)

    async def _strike(self, assessment: str) -> None:
        before = (await self.centre.inner_text("#reports")).count("报告系统无应答")
        await press(self.instructor, "立即注入故障")
        await self.centre.get_by_text("报告系统无应答").nth(before + 2).wait_for()
        await self.centre.get_by_label("向指挥组报告").fill(assessment)
        await press(self.centre, "报告指挥组")
        await self.command.get_by_text(assessment).wait_for()
