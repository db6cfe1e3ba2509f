"""The change's files and scheduled jobs that nothing has used. It follows the rehearsals: a fault reads some files."""

from lab.core.text import _
from lab.verify.steps.trial import Step

STEP = Step(_("looking for files and jobs that nothing used"), lambda trial: trial.usage.find_untried())
